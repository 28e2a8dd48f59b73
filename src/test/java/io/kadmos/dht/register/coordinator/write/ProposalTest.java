package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.CONFIGURATION;
import static io.kadmos.dht.register.coordinator.write.Samples.EPOCH;
import static io.kadmos.dht.register.coordinator.write.Samples.NEWER;
import static io.kadmos.dht.register.coordinator.write.Samples.OUTSIDER;
import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.put;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.Proposal.Step;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;

class ProposalTest {

    private static final Response.Promised PROMISED = new Response.Promised(null, null, false);

    private final Write operation = new Write(put("new", Conditions.NONE), version(1), Optional.empty());
    private final Proposal proposal = new Proposal(operation, CONFIGURATION, ballot(10));

    @Test
    void oneQuorumPromisesAndOneAccepts() {
        assertThat(proposal.onPrepareResponse(A, PROMISED, TIME)).isEqualTo(new Step.Wait());
        assertThat(proposal.onPrepareResponse(B, PROMISED, TIME)).isInstanceOf(Step.Accept.class);
        assertThat(proposal.onAcceptResponse(C, new Response.Accepted())).isEqualTo(new Step.Wait());
        assertThat(proposal.onAcceptResponse(A, new Response.Accepted()))
                .isEqualTo(new Step.Done(new Result.Done(
                        new Applied(version(1), true, null, OptionalLong.of(WriteHistory.beginningIn(EPOCH).fence(1)),
                                null)),
                        2));
    }

    @Test
    void skipsPrepareOnlyAtTheBallotDirectlyAboveItsPredecessor() {
        StoredRecord own = record(3, "own");
        ReplicaValue predecessor = new ReplicaValue(own.header(), own.body());
        assertThatIllegalStateException().isThrownBy(() -> proposal.follow(predecessor, 11, TIME))
                .withMessageContaining("X13");
        assertThat(new Proposal(operation, CONFIGURATION, own.accepted().successor()).follow(predecessor, 11, TIME))
                .isInstanceOf(Step.Accept.class);
    }

    @Test
    void rejectsALaterPutAfterTheBatchWasProposed() {
        proposal.onPrepareResponse(A, PROMISED, TIME);
        proposal.onPrepareResponse(B, PROMISED, TIME);
        assertThatIllegalStateException()
                .isThrownBy(() -> operation.overwriteWith(put("later", Conditions.NONE), version(2)))
                .withMessageContaining("R36");
    }

    @Test
    void aMemberThatRespondsTwiceCountsOnce() {
        proposal.onPrepareResponse(A, PROMISED, TIME);
        assertThat(proposal.onPrepareResponse(A, PROMISED, TIME)).isEqualTo(new Step.Wait());
        proposal.onPrepareResponse(B, PROMISED, TIME);
        proposal.onAcceptResponse(A, new Response.Accepted());
        assertThat(proposal.onAcceptResponse(A, new Response.Accepted())).isEqualTo(new Step.Wait());
    }

    @Test
    void aMemberOfAnotherConfigurationHasNoVote() {
        proposal.onPrepareResponse(A, PROMISED, TIME);
        StoredRecord foreign = record(3, "foreign");
        Response promised = new Response.Promised(foreign.header(), foreign.body(), false);
        assertThat(proposal.onPrepareResponse(OUTSIDER, promised, TIME)).isEqualTo(new Step.Wait());
        assertThat(proposal.failed(OUTSIDER)).isEqualTo(new Step.Wait());
        assertThat(proposal.onPrepareResponse(B, PROMISED, TIME)).isInstanceOfSatisfying(Step.Accept.class,
                accept -> assertThat(accept.record().header().history().chainCount()).isEqualTo(1));
        proposal.onAcceptResponse(A, new Response.Accepted());
        assertThat(proposal.onAcceptResponse(OUTSIDER, new Response.Accepted())).isEqualTo(new Step.Wait());
    }

    @Test
    void aRoundThatCannotFindAQuorumRunsAgainAboveWhatPreemptedIt() {
        assertThat(proposal.onPrepareResponse(A, new Response.Preempted(ballot(30)), TIME)).isEqualTo(new Step.Wait());
        assertThat(proposal.onPrepareResponse(B, new Response.Preempted(ballot(20)), TIME))
                .isEqualTo(new Step.Preempted(ballot(30)));
    }

    @Test
    void aRoundThatWasRefusedDoesNotWaitForThoseWhoAreLate() {
        assertThat(proposal.overdue()).isEqualTo(new Step.Wait());
        proposal.onPrepareResponse(A, new Response.Preempted(ballot(30)), TIME);
        assertThat(proposal.overdue()).isEqualTo(new Step.Preempted(ballot(30)));
    }

    @Test
    void silenceCountsLikeARefusal() {
        proposal.failed(A);
        assertThat(proposal.onPrepareResponse(C, new Response.Busy(), TIME)).isEqualTo(new Step.NoQuorum());
    }

    @Test
    void refusalsOfTheFirstPhaseDoNotCountInTheSecond() {
        proposal.onPrepareResponse(A, new Response.Corrupt(), TIME);
        assertThat(proposal.onPrepareResponse(B, PROMISED, TIME)).isEqualTo(new Step.Wait());
        proposal.onPrepareResponse(C, PROMISED, TIME);
        assertThat(proposal.failed(C)).isEqualTo(new Step.Wait());
        proposal.onAcceptResponse(B, new Response.Accepted());
        assertThat(proposal.onAcceptResponse(A, new Response.Accepted())).isInstanceOf(Step.Done.class);
    }

    @Test
    void aLatePromiseIsIgnored() {
        proposal.onPrepareResponse(A, PROMISED, TIME);
        proposal.onPrepareResponse(B, PROMISED, TIME);
        assertThat(proposal.onPrepareResponse(C, PROMISED, TIME)).isEqualTo(new Step.Wait());
        assertThat(proposal.onAcceptResponse(A, new Response.Accepted())).isEqualTo(new Step.Wait());
    }

    @Test
    void oneFullDiskInTheQuorumIsEnoughToRefuseAValue() {
        proposal.onPrepareResponse(A, new Response.Promised(null, null, true), TIME);
        assertThat(proposal.onPrepareResponse(B, PROMISED, TIME)).isEqualTo(new Step.Full());
    }

    @Test
    void aCorruptRowIsDiscardedOnlyAfterEveryMemberResponds() {
        Proposal givingUp = new Proposal(new DiscardCorruptRows(_ -> false), CONFIGURATION, ballot(10));
        assertThat(givingUp.onPrepareResponse(A, PROMISED, TIME)).isEqualTo(new Step.Wait());
        assertThat(givingUp.onPrepareResponse(B, PROMISED, TIME)).isEqualTo(new Step.Wait());
        assertThat(givingUp.onPrepareResponse(C, new Response.Corrupt(), TIME)).isInstanceOfSatisfying(
                Step.Accept.class,
                accept -> assertThat(accept.record().header().tombstone()).isTrue());
    }

    @Test
    void anAcceptThatEveryMemberRefusedCountsAsSentNevertheless() {
        proposal.onPrepareResponse(A, PROMISED, TIME);
        proposal.onPrepareResponse(B, PROMISED, TIME);
        proposal.onAcceptResponse(A, new Response.Preempted(ballot(30)));
        assertThat(proposal.onAcceptResponse(B, new Response.Preempted(ballot(20))))
                .isEqualTo(new Step.Preempted(ballot(30)));
        proposal.onAcceptResponse(C, new Response.Preempted(ballot(20)));
        assertThat(operation.isSent()).isTrue();
    }

    @Test
    void aNewerConfigurationIsFollowedAndAnOlderOneIsNot() {
        assertThat(proposal.onPrepareResponse(A, new Response.WrongEpoch(NEWER), TIME))
                .isEqualTo(new Step.Moved(NEWER));
        ConfigurationTransition ours = new ConfigurationTransition(null, CONFIGURATION);
        assertThat(new Proposal(operation, CONFIGURATION, ballot(10))
                .onPrepareResponse(B, new Response.WrongEpoch(ours), TIME)).isEqualTo(new Step.Wait());
    }

    @Test
    void proposesNoSecondRecordAtItsBallot() {
        proposal.onPrepareResponse(A, PROMISED, TIME);
        assertThat(proposal.onPrepareResponse(B, PROMISED, TIME)).isInstanceOf(Step.Accept.class);
        assertThatIllegalStateException().isThrownBy(() -> proposal.proceed(TIME)).withMessageContaining("one record");
    }

    @Test
    void decidesNothingBeforeAQuorumHasPromised() {
        proposal.onPrepareResponse(A, PROMISED, TIME);
        assertThatIllegalStateException().isThrownBy(() -> proposal.proceed(TIME));
        assertThatIllegalStateException().isThrownBy(() -> proposal.skipPrepare(TIME)).withMessageContaining("quorum");
        assertThatIllegalStateException().isThrownBy(() -> proposal.onAcceptResponse(A, new Response.Accepted()));
        assertThat(operation.isSent()).isFalse();
    }

    @Test
    void sendsNoEarlyAcceptForAWriteThatWasSentBefore() {
        Write sent = SentCases.sentWrite(1).orElseThrow();
        Proposal next = new Proposal(sent, CONFIGURATION, ballot(10));
        next.onPrepareResponse(A, PROMISED, TIME);
        assertThatIllegalStateException().isThrownBy(() -> next.proposeEarly(B, List.of(), TIME));
        assertThat(sent.isSent()).isTrue();
    }

    /** Fails if the build runs the tests without the assertions of the product. */
    @Test
    void assertsThatItsBallotBelongsToItsConfiguration() {
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> new Proposal(operation, CONFIGURATION, new Ballot(EPOCH + 1, 10, 1)));
    }
}
