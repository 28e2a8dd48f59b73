package io.kadmos.dht.slot.reconfiguration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.reconfiguration.ReconfigurationProposal.State;

class ReconfigurationProposalTest {

    private static final Member A = member("a");
    private static final Member B = member("b");
    private static final Member C = member("c");
    private static final Member D = member("d");
    private static final Slot SLOT = new Slot(3);
    private static final Configuration PRESENT = new Configuration(4, List.of(A, B, C));
    private static final List<Member> WANTED = List.of(A, B, D);
    private static final ReconfigurationVerdict PROMISED = new ReconfigurationVerdict.Granted(SLOT, null);

    private final ReconfigurationProposal proposal = proposal(Set.of());

    @Test
    void decidesWhatItWantsWithAQuorumInBothPhases() {
        proposal.onPrepareResponse(A, PROMISED);
        assertThat(proposal.state()).isEqualTo(State.PREPARING);
        proposal.onPrepareResponse(B, PROMISED);
        assertThat(proposal.state()).isEqualTo(State.ACCEPTING);
        proposal.onAcceptResponse(B, PROMISED);
        proposal.onAcceptResponse(C, PROMISED);
        assertThat(proposal.state()).isEqualTo(State.DECIDED);
        assertThat(proposal.decision())
                .isEqualTo(
                        new SlotTransition(SLOT, new ConfigurationTransition(PRESENT, new Configuration(5, WANTED))));
    }

    @Test
    void proposesAPreviouslyAcceptedDecree() {
        ReconfigurationVerdict older = new ReconfigurationVerdict.Granted(SLOT,
                new Decree(Decree.ballot(1, 1), List.of(A)));
        ReconfigurationVerdict newer = new ReconfigurationVerdict.Granted(SLOT,
                new Decree(Decree.ballot(2, 1), List.of(C)));
        proposal.onPrepareResponse(A, older);
        proposal.onPrepareResponse(C, newer);
        assertThat(proposal.value()).containsExactly(C);
        ReconfigurationProposal another = proposal(Set.of());
        another.onPrepareResponse(A, newer);
        another.onPrepareResponse(C, older);
        assertThat(another.value()).containsExactly(C);
    }

    @Test
    void aPromiseThatComesLateIsNoAcceptance() {
        proposal.onPrepareResponse(A, PROMISED);
        proposal.onPrepareResponse(B, PROMISED);
        proposal.onPrepareResponse(C, PROMISED);
        proposal.onAcceptResponse(A, PROMISED);
        assertThat(proposal.state()).isEqualTo(State.ACCEPTING);
    }

    @Test
    void oneResponseCountsOnce() {
        ReconfigurationProposal careful = proposal(Set.of(A, B));
        careful.onPrepareResponse(A, PROMISED);
        careful.onPrepareResponse(A, PROMISED);
        assertThat(careful.state()).isEqualTo(State.PREPARING);
        careful.onPrepareResponse(A, new ReconfigurationVerdict.NoVote(SLOT));
        assertThat(careful.state()).isEqualTo(State.PREPARING);
    }

    @Test
    void aMemberOfTheNextEpochAloneHasNoVote() {
        proposal.onPrepareResponse(A, PROMISED);
        proposal.onPrepareResponse(D,
                new ReconfigurationVerdict.Granted(SLOT, new Decree(Decree.ballot(1, 1), List.of(D))));
        assertThat(proposal.state()).isEqualTo(State.PREPARING);
        assertThat(proposal.value()).isEqualTo(WANTED);
        proposal.onPrepareResponse(B, new ReconfigurationVerdict.NoVote(SLOT));
        proposal.onPrepareResponse(D, new ReconfigurationVerdict.NoVote(SLOT));
        assertThat(proposal.state()).isEqualTo(State.PREPARING);
        proposal.onPrepareResponse(C, PROMISED);
        proposal.onAcceptResponse(A, PROMISED);
        proposal.onAcceptResponse(D, PROMISED);
        assertThat(proposal.state()).isEqualTo(State.ACCEPTING);
    }

    @Test
    void failsWhenNoQuorumIsLeft() {
        proposal.onPrepareResponse(A, new ReconfigurationVerdict.NoVote(SLOT));
        assertThat(proposal.state()).isEqualTo(State.PREPARING);
        proposal.onPrepareResponse(B, new ReconfigurationVerdict.Preempted(SLOT, Decree.ballot(9, 9)));
        assertThat(proposal.state()).isEqualTo(State.FAILED);
        ReconfigurationProposal promised = proposal(Set.of());
        promised.onPrepareResponse(A, PROMISED);
        promised.onPrepareResponse(B, PROMISED);
        promised.onAcceptResponse(A, new ReconfigurationVerdict.NoVote(SLOT));
        assertThat(promised.state()).isEqualTo(State.ACCEPTING);
        promised.onAcceptResponse(B, new ReconfigurationVerdict.NoVote(SLOT));
        assertThat(promised.state()).isEqualTo(State.FAILED);
    }

    @Test
    void aMemberThatFailedInTheFirstPhaseMayAcceptInTheSecond() {
        proposal.onPrepareResponse(A, new ReconfigurationVerdict.NoVote(SLOT));
        proposal.onPrepareResponse(B, PROMISED);
        proposal.onPrepareResponse(C, PROMISED);
        proposal.onAcceptResponse(A, PROMISED);
        proposal.onAcceptResponse(C, new ReconfigurationVerdict.NoVote(SLOT));
        assertThat(proposal.state()).isEqualTo(State.ACCEPTING);
        proposal.onAcceptResponse(B, PROMISED);
        assertThat(proposal.state()).isEqualTo(State.DECIDED);
    }

    @Test
    void proposesNothingNewWithoutPromisesOfTheRemainingMembers() {
        ReconfigurationProposal careful = proposal(Set.of(A, B));
        careful.onPrepareResponse(A, PROMISED);
        careful.onPrepareResponse(C, PROMISED);
        assertThat(careful.state()).isEqualTo(State.PREPARING);
        careful.onPrepareResponse(B, new ReconfigurationVerdict.NoVote(SLOT));
        assertThat(careful.state()).isEqualTo(State.FAILED);
    }

    @Test
    void finishesWhatMayBeDecidedWithAnyQuorum() {
        ReconfigurationProposal careful = proposal(Set.of(A, B));
        careful.onPrepareResponse(A,
                new ReconfigurationVerdict.Granted(SLOT, new Decree(Decree.ballot(1, 1), List.of(D))));
        careful.onPrepareResponse(C, PROMISED);
        assertThat(careful.state()).isEqualTo(State.ACCEPTING);
        assertThat(careful.value()).containsExactly(D);
    }

    private static ReconfigurationProposal proposal(Set<Member> staying) {
        return new ReconfigurationProposal(new SlotEpoch(SLOT, 4), new ConfigurationTransition(null, PRESENT), WANTED,
                staying);
    }

    private static Member member(String name) {
        return new Member(Id.ofNode("c", name), new DiskId(1, 1));
    }
}
