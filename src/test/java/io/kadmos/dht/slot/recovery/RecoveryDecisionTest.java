package io.kadmos.dht.slot.recovery;

import static io.kadmos.dht.register.ThreeReplicaFixture.FIRST_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.slot.reconfiguration.ReconfigurationAcceptor;
import io.kadmos.dht.slot.recovery.RecoveryDecision.Ended;

/** Tests two survivors that decide on two slots. The recovery plan assigns both slots to the first survivor. */
class RecoveryDecisionTest {

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final ReplicaFixture proposer = trio.first;
    private final ReplicaFixture other = trio.second;
    private final Configuration present = proposer.context.table().configuration(SLOT).orElseThrow();
    private final List<Member> planned = List.of(proposer.member);
    private final List<Member> competitor = List.of(other.member);
    private final List<Member> living = List.of(proposer.member, other.member);

    @BeforeEach
    void register() {
        trio.members.forEach(each -> new ReconfigurationAcceptor(each.context.table()).register(each));
    }

    @Test
    void theLatestDecreeOfAnotherRecoveryIsDecidedAgainForItsSlotAlone() {
        proposer.ask(new AcceptReconfiguration(List.of(FIRST_EPOCH), new Decree(Decree.recoveryBallot(1, 7), living)));
        other.ask(new AcceptReconfiguration(List.of(FIRST_EPOCH), new Decree(Decree.recoveryBallot(2, 7), competitor)));
        assertThat(successors()).containsExactly(competitor, planned);
    }

    @Test
    void theDecreeOfAnOrdinaryChangeDoesNotBind() {
        other.ask(new AcceptReconfiguration(List.of(FIRST_EPOCH), new Decree(Decree.ballot(1, 7), competitor)));
        assertThat(successors()).containsExactly(planned, planned);
    }

    @Test
    void aPromiseToALaterRecoveryStopsItAndTheNextAttemptPreemptsThat() {
        long later = HybridClock.at(trio.wallTime().plusSeconds(10));
        other.ask(new PrepareReconfiguration(List.of(FIRST_EPOCH), Decree.recoveryBallot(later, 7)));
        assertThat(objection()).contains("another recovery");
        assertThat(successors()).containsExactly(planned, planned);
    }

    @Test
    void aSlotThatHasMovedOnStopsItAndIsLearned() {
        Configuration next = new Configuration(2, competitor);
        other.context.table().learn(SLOT, new ConfigurationTransition(present, next));
        assertThat(objection()).contains("advanced to epoch 2");
        assertThat(proposer.context.table().configuration(SLOT)).contains(next);
    }

    @Test
    void aNodeWhoseDiskWasRolledBackStopsIt() {
        other.context.table().trust().seen(proposer.member, 1);
        assertThat(objection()).contains(other.member.node().toString(), "cannot vote on slot 0");
    }

    @Test
    void aResponseWithoutVerdictsStopsIt() {
        other.refused.add(AcceptReconfiguration.class);
        assertThat(objection()).contains(other.member.node().toString(), "cannot vote");
    }

    private List<List<Member>> successors() {
        return decide(Ended.Decided.class).transitions().stream().map(each -> each.transition().current().members())
                .toList();
    }

    private String objection() {
        return decide(Ended.Stopped.class).reason();
    }

    private <E extends Ended> E decide(Class<E> expected) {
        List<Ended> ends = new ArrayList<>();
        List<RecoveryOutcome.Loss> losses = Stream.of(SLOT, new Slot(1))
                .map(slot -> new RecoveryOutcome.Loss(slot, present, planned)).toList();
        new RecoveryDecision(proposer.context, living, new RecoveryPlan(proposer.context.table().space()), 1)
                .start(losses, ends::add);
        trio.pass(ofSeconds(1));
        assertThat(ends).singleElement().isInstanceOf(expected);
        return expected.cast(ends.getFirst());
    }
}
