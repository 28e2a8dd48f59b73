package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.ScriptedGateway.CALL;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.KEY;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.NOTHING;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.OVERDUE;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PAUSE;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PERMITS;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.PROMISE;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.current;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.promised;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.EPOCH;
import static io.kadmos.dht.register.coordinator.write.Samples.NEWER;
import static io.kadmos.dht.register.coordinator.write.Samples.OP;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.body;
import static io.kadmos.dht.register.coordinator.write.Samples.headerOnly;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.put;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.EndRound;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Accepted;
import io.kadmos.dht.message.Response.NotActive;
import io.kadmos.dht.message.Response.Preempted;
import io.kadmos.dht.message.Response.WrongEpoch;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.coordinator.ScriptedGateway;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;

class ProposalRunTest {

    private static final Body ABOVE_MEDIUM = Samples.body("x".repeat(BodyInclusion.MEDIUM_BYTES + 1));
    private static final StoredRecord LARGE = record(2, "x".repeat(BodyInclusion.SMALL_BYTES + 1));
    private static final ReplicaValue FORGETFUL = held(record(WriteHistory.REMEMBERED + 1, "busy"));
    private static final Mutation PUT = put("new", Conditions.NONE);
    private static final Mutation KEYED = new Mutation(new OpId(1, 1), Conditions.NONE, PUT.effect());
    private static final Ballot COMPETITOR = ballot(1_000);

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final List<Ending> reported = new ArrayList<>();

    @Test
    void theThirdMemberIsOnlyAskedToAccept() {
        write(PUT);
        gateway.grant(PROMISE);
        assertThat(gateway.askedOf(C)).singleElement().isInstanceOf(Accept.class);
        assertThat(gateway.rounds()).containsExactly("PREPARE SUCCEEDED", "ACCEPT SUCCEEDED");
    }

    @Test
    void aMemberThatRefusedIsAskedAgainWhenTheOthersAreSilent() {
        write(PUT);
        gateway.reply(new NotActive(), A);
        gateway.pass(OVERDUE.plus(PAUSE));
        assertThat(gateway.askedOf(A)).hasExactlyElementsOfTypes(Prepare.class, EndRound.class, Prepare.class);
        assertThat(gateway.sought).containsExactly(gateway.context.table().slotOf(KEY));
    }

    @Test
    void aWriteContinuesInTheEpochThatAMemberReports() {
        write(PUT);
        gateway.reply(new WrongEpoch(NEWER), A);
        assertThat(gateway.latest(A, Prepare.class).where().epoch()).isEqualTo(NEWER.epoch());
        assertThat(gateway.rounds()).containsExactly("PREPARE MOVED");
    }

    @Test
    void aRoundWithSilentMembersEndsWhenTheSlotIsFoundElsewhere() {
        write(PUT);
        gateway.learn(NEWER);
        gateway.pass(CALL.timeout());
        assertThat(gateway.rounds()).containsExactly("PREPARE MOVED", "PREPARE FAILED");
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.TIMED_OUT));
    }

    @Test
    void aWritePreemptedBeforeSendingIsRequeuedAtOnce() {
        write(PUT);
        gateway.reply(new Preempted(COMPETITOR), A, B);
        gateway.pass(ofMillis(1));
        assertThat(gateway.latest(A, Prepare.class).ballot()).isGreaterThan(COMPETITOR);
    }

    @Test
    void aLargeValueThatIsPreemptedLeavesTheCompetitorTime() {
        write(new Mutation(OP, Conditions.NONE, new Effect.Put(ABOVE_MEDIUM, null)));
        preemptTheAccept();
        gateway.reply(NOTHING, A, B);
        gateway.pass(ofMillis(1));
        assertThat(gateway.askedOf(A)).last().isInstanceOf(Query.class);
        gateway.pass(PAUSE);
        assertThat(gateway.askedOf(A)).last().isInstanceOf(Prepare.class);
    }

    @Test
    void aWriteThatACompetitorHasLeftBehindIsKnownNotToBeApplied() {
        write(PUT);
        preemptTheAccept();
        gateway.reply(current(held(record(1, "rival").at(COMPETITOR))), A, B);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.TIMED_OUT));
    }

    @Test
    void aLargeUpdateThatACompetitorHasTakenOverStillReportsItsValue() {
        write(update(_ -> new Next.Value(ABOVE_MEDIUM)));
        StoredRecord taken = preemptTheAccept().at(COMPETITOR);
        gateway.reply(current(headerOnly(taken)), A, B);
        gateway.pass(PAUSE);
        gateway.reply(promised(headerOnly(taken)), A, B);
        gateway.grant(promised(held(taken)));
        assertThat(reported).singleElement().isInstanceOfSatisfying(Ending.Succeeded.class,
                end -> assertThat(((RegisterOperation.Result.Done) end.result()).applied().value())
                        .isEqualTo(ABOVE_MEDIUM));
    }

    @Test
    void aWriteWhoseAcceptGetsNoResponseEndsAsUncertain() {
        write(PUT);
        gateway.reply(PROMISE, A, B);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new Ending.Uncertain());
    }

    @Test
    void aWriteThatTheRecordMayHaveForgottenEndsAsUncertain() {
        write(PUT);
        gateway.reply(PROMISE, A, B);
        gateway.reply(new NotActive(), A, B);
        gateway.pass(PAUSE);
        gateway.reply(promised(FORGETFUL), A, B);
        assertThat(reported).containsExactly(new Ending.Uncertain());
        assertThat(gateway.rounds()).containsExactly("PREPARE SUCCEEDED", "ACCEPT FAILED", "PREPARE SUCCEEDED");
    }

    @Test
    void anUpdateOfALargeValueThatGetsNoPermitEndsAsOverloaded() {
        gateway.takePermits(PERMITS);
        write(update(_ -> new Next.Value(body("new"))));
        gateway.reply(promised(headerOnly(LARGE)), A, B);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.OVERLOADED));
        assertThat(gateway.rounds()).containsExactly("PREPARE SUCCEEDED");
    }

    @Test
    void aFullDiskEndsTheRoundAndTheWrite() {
        write(PUT);
        gateway.reply(new Response.Promised(null, null, true), A, B);
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.STORAGE_FULL));
        assertThat(gateway.rounds()).containsExactly("PREPARE SUCCEEDED");
    }

    @Test
    void aFunctionThatThrowsEndsTheRoundAndTheWrite() {
        write(update(_ -> {
            throw new IllegalStateException("a bug");
        }));
        assertThatIllegalStateException().isThrownBy(() -> gateway.reply(PROMISE, A, B));
        assertThat(reported).containsExactly(new Ending.Uncertain());
        assertThat(gateway.rounds()).containsExactly("PREPARE FAILED");
    }

    @Test
    void aWriteWhoseIdempotencyRecordCannotBeReadIsNotApplied() {
        write(KEYED);
        gateway.reply(promised(FORGETFUL), A, B);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.TIMED_OUT));
        assertThat(gateway.rounds()).containsExactly("QUERY FAILED", "PREPARE FAILED");
        assertThat(gateway.askedOf(C)).hasExactlyElementsOfTypes(Prepare.class, Query.class, EndRound.class);
    }

    @Test
    void aWriteWhoseIdempotencyRecordIsReadAtTheDeadlineIsNotApplied() {
        gateway.deadline().whenPassed(() -> gateway.reply(NOTHING, A, B));
        write(KEYED);
        gateway.reply(promised(FORGETFUL), A, B);
        gateway.pass(CALL.timeout());
        assertThat(reported).containsExactly(new Ending.NothingDone(Reason.TIMED_OUT));
        assertThat(gateway.rounds()).containsExactly("QUERY SUCCEEDED", "PREPARE FAILED");
    }

    @Test
    void aWriteThatWasSeenChosenGetsItsIdempotencyRecordThoughTheNextPromisesDiffer() {
        write(PUT);
        gateway.reply(promised(held(fullOfKeyedWrites())), A);
        gateway.reply(PROMISE, B);
        StoredRecord chosen = gateway.latest(A, Accept.class).record();
        gateway.reply(new Accepted(), A, C);
        assertThat(gateway.rounds()).containsExactly("PREPARE SUCCEEDED", "ACCEPT SUCCEEDED");
        gateway.reply(promised(held(chosen)), A);
        gateway.reply(PROMISE, B);
        assertThat(gateway.latest(A, Accept.class).key().isInternal()).isTrue();
        assertThat(gateway.askedOf(C)).hasOnlyElementsOfType(Accept.class);
    }

    private void write(Mutation mutation) {
        Write operation = new Write(mutation, version(50), Optional.empty());
        new ProposalRun(gateway.context, KEY, operation, gateway.deadline(), reported::add).start();
    }

    /** Returns the record that was sent. */
    private StoredRecord preemptTheAccept() {
        gateway.reply(PROMISE, A, B);
        StoredRecord sent = gateway.latest(A, Accept.class).record();
        gateway.reply(new Preempted(COMPETITOR), A, B);
        return sent;
    }

    private static Mutation update(Mutation.Function function) {
        return new Mutation(OP, Conditions.NONE, new Effect.Update(function, null));
    }

    private static StoredRecord fullOfKeyedWrites() {
        WriteHistory history = WriteHistory.beginningIn(EPOCH);
        for (int i = 1; i <= WriteHistory.REMEMBERED; i++) {
            history = history.push(new AppliedOp(new OpId(1, i), version(i), i == 1));
        }
        return new StoredRecord(record(WriteHistory.REMEMBERED, "old").header().with(history), body("old"));
    }
}
