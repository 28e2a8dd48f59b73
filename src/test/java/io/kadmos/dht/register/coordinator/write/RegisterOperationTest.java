package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.write.Samples.EPOCH;
import static io.kadmos.dht.register.coordinator.write.Samples.NOW;
import static io.kadmos.dht.register.coordinator.write.Samples.OP;
import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.body;
import static io.kadmos.dht.register.coordinator.write.Samples.headerOnly;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.promises;
import static io.kadmos.dht.register.coordinator.write.Samples.put;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.tombstone;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Expiry;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.Decision.Propose;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;

class RegisterOperationTest {

    private static final Ballot BALLOT = ballot(100);
    private static final Version VERSION = version(50);
    private static final Conditions CREATE_ONLY = new Conditions(null, new Tags.Any());

    @Test
    void aPutOverNothingCreates() {
        Propose propose = propose(write(put("new", Conditions.NONE)), ReplicaValue.NOTHING, ReplicaValue.NOTHING);
        assertThat(propose.result()).isEqualTo(done(VERSION, true, 1));
        assertThat(propose.record().body()).isEqualTo(body("new"));
        assertThat(propose.record().accepted()).isEqualTo(BALLOT);
        assertThat(propose.record().header().version()).isEqualTo(VERSION);
        assertThat(propose.record().header().history().newest()).containsExactly(new AppliedOp(OP, VERSION, true));
    }

    @Test
    void aPutReplacesTheRecordOfTheGreatestBallot() {
        Propose propose = propose(write(put("new", Conditions.NONE)), headerOnly(record(2, "two")),
                held(record(1, "one")));
        assertThat(propose.result()).isEqualTo(done(VERSION, false, 3));
        assertThat(propose.record().header().history().chainCount()).isEqualTo(3);
    }

    @Test
    void aPutOverATombstoneCreates() {
        Propose propose = propose(write(put("new", CREATE_ONLY)), held(tombstone(2)), ReplicaValue.NOTHING);
        assertThat(propose.result()).isEqualTo(done(VERSION, true, 3));
    }

    @Test
    void aDeleteSetsATombstone() {
        Write delete = write(new Mutation(OP, Conditions.NONE, new Effect.Delete()));
        assertThat(propose(delete, held(record(1, "old")), ReplicaValue.NOTHING).record().header().tombstone())
                .isTrue();
    }

    @Test
    void aFailedConditionIsReturnedOnlyAfterAnIdentityRound() {
        Propose propose = propose(write(put("new", CREATE_ONLY)), held(record(3, "there")), ReplicaValue.NOTHING);
        assertThat(propose.result()).isEqualTo(new Result.Failed(Optional.of(version(3))));
        assertThat(propose.record()).isEqualTo(record(3, "there").at(BALLOT));
    }

    @Test
    void aFailedConditionOnAnAbsentKeyIsReturnedAtOnce() {
        Conditions onlyReplace = new Conditions(new Tags.Any(), null);
        assertThat(write(put("new", onlyReplace)).decide(promises(ReplicaValue.NOTHING, ReplicaValue.NOTHING), BALLOT,
                TIME))
                .isEqualTo(new Decision.Resolution(new Result.Failed(Optional.empty())));
    }

    /** A member that was not contacted may hold the earlier round's record, and the next writer would build on it. */
    @Test
    void aFailedConditionOverNothingIsAcceptedFirstIfTheWriteWasSentBefore() {
        Write write = write(put("new", new Conditions(new Tags.Any(), null)));
        propose(write, held(record(3, "there")), ReplicaValue.NOTHING);
        Propose propose = propose(write, ReplicaValue.NOTHING, ReplicaValue.NOTHING);
        assertThat(propose.result()).isEqualTo(new Result.Failed(Optional.empty()));
        assertThat(propose.record().header().tombstone()).isTrue();
    }

    @Test
    void acceptingAgainNeedsTheBody() {
        assertThat(write(put("new", CREATE_ONLY)).decide(promises(headerOnly(record(3, "there")), ReplicaValue.NOTHING),
                BALLOT, TIME)).isEqualTo(new Decision.NeedsBody());
    }

    @Test
    void aRetryRecognisesItsOwnWriteAndAppliesNothing() {
        Write operation = write(put("new", CREATE_ONLY));
        StoredRecord own = propose(operation, ReplicaValue.NOTHING, ReplicaValue.NOTHING).record();
        Propose again = (Propose) operation.decide(promises(held(own)), ballot(200), TIME);
        assertThat(again.record()).isEqualTo(own.at(ballot(200)));
        assertThat(again.result()).isEqualTo(done(VERSION, true, 1));
    }

    @Test
    void aRetryThroughAnotherGatewayGetsTheFirstVersion() {
        StoredRecord first = propose(write(put("new", Conditions.NONE)), held(record(1, "old"))).record();
        Write retry = new Write(put("other body", Conditions.NONE), version(77), Optional.empty());
        Propose again = (Propose) retry.decide(promises(held(first)), ballot(200), TIME);
        assertThat(again.result()).isEqualTo(done(VERSION, false, 2));
        assertThat(again.record().body()).isEqualTo(body("new"));
        assertThat(retry.isSent()).as("no gateway may answer that the write was not applied").isTrue();
    }

    @Test
    void aSentWriteIsNotReappliedAfterLeavingTheHistory() {
        Write operation = write(put("new", Conditions.NONE));
        propose(operation, held(record(1, "old")));
        assertThat(operation.decide(promises(held(record(9, "eight later"))), ballot(200), TIME))
                .isInstanceOf(Propose.class);
        assertThat(operation.decide(promises(held(record(10, "nine later"))), ballot(201), TIME))
                .isEqualTo(new Decision.Untraceable());
        assertThat(operation.uncertainty()).isEqualTo(OutcomeUnknown.Cause.OVERTAKEN);
    }

    @Test
    void theShortestChainDeterminesWhenAWriteLeavesTheHistory() {
        Write operation = write(put("new", Conditions.NONE));
        propose(operation, held(record(4, "never chosen")));
        propose(operation, held(record(3, "chosen")));
        assertThat(operation.decide(promises(held(record(12, "eight after ours"))), ballot(201), TIME))
                .isEqualTo(new Decision.Untraceable());
    }

    @Test
    void aLaterChosenRecordWithoutTheWriteSupersedesIt() {
        Write operation = write(put("new", Conditions.NONE));
        propose(operation, held(record(1, "old")));
        operation.learnChosen(held(record(ballot(99), 2, "accepted before", RecordHeader.NEVER)));
        assertThat(operation.isSent()).isTrue();
        operation.learnChosen(headerOnly(record(ballot(101), 2, "accepted later", RecordHeader.NEVER)));
        assertThat(operation.isSent()).isFalse();
        assertThat(operation.decide(promises(held(record(30, "much later"))), ballot(200), TIME))
                .isInstanceOf(Propose.class);
    }

    @Test
    void thePromisesOfAQuorumMayShowThatAWriteIsLeftBehind() {
        Conditions ifFirst = new Conditions(new Tags.OneOf(Set.of(version(1))), null);
        Write operation = write(put("new", ifFirst));
        propose(operation, held(record(1, "old")));
        ReplicaValue later = held(record(ballot(101), 2, "later", RecordHeader.NEVER));
        operation.decide(promises(later, held(record(1, "old"))), ballot(200), TIME);
        assertThat(operation.isSent()).as("the later one may not be chosen").isTrue();
        operation.decide(promises(later, later), ballot(201), TIME);
        assertThat(operation.isSent()).isFalse();
    }

    @Test
    void aWriteStaysSentWhenALaterChosenRecordContainsItOrMayHaveDroppedIt() {
        Write operation = write(put("new", Conditions.NONE));
        StoredRecord own = propose(operation, held(record(1, "old"))).record();
        operation.learnChosen(held(behind(own, 3).at(ballot(101))));
        assertThat(operation.isSent()).isTrue();
        operation.learnChosen(held(record(ballot(102), 10, "nine later", RecordHeader.NEVER)));
        assertThat(operation.isSent()).isTrue();
    }

    @Test
    void aChosenRecordThatHoldsAWriteReportsItsResult() {
        Write operation = write(put("new", Conditions.NONE));
        StoredRecord own = propose(operation, held(record(1, "old"))).record();
        assertThat(operation.resultIn(held(behind(own, 3)))).contains(done(VERSION, false, 2));
        assertThat(operation.resultIn(held(record(2, "another")))).isEmpty();
        assertThat(operation.resultIn(ReplicaValue.NOTHING)).isEmpty();
    }

    @Test
    void aRetryThatFoundItsWriteIsNotReappliedAfterLeavingTheHistory() {
        StoredRecord own = propose(write(put("new", Conditions.NONE)), held(record(1, "old"))).record();
        Write retry = write(put("new", Conditions.NONE));
        StoredRecord oldest = behind(own, WriteHistory.REMEMBERED - 1);
        assertThat(retry.decide(promises(held(oldest)), ballot(200), TIME)).isInstanceOf(Propose.class);
        assertThat(retry.decide(promises(held(behind(own, WriteHistory.REMEMBERED))), ballot(201), TIME))
                .isEqualTo(new Decision.Untraceable());
    }

    @Test
    void aWriteThatWasSentIsNeverAppliedAgainToAChainOfALaterEpoch() {
        Write operation = write(put("new", Conditions.NONE));
        propose(operation, held(record(1, "old")));
        Ballot later = new Ballot(EPOCH + 1, BALLOT.hlc() + 1, 7);
        assertThat(operation.decide(promises(ReplicaValue.NOTHING, ReplicaValue.NOTHING), later, TIME))
                .isEqualTo(new Decision.Untraceable());
        assertThat(operation.uncertainty()).isEqualTo(OutcomeUnknown.Cause.RECONFIGURED);
    }

    @Test
    void anExpiredValueCountsAsAbsentAndGetsATombstone() {
        StoredRecord ended = record(ballot(3), 3, "ended", NOW.toEpochMilli());
        Propose read = propose(new IdentityOperation(), held(ended));
        assertThat(read.record().header().tombstone()).isTrue();
        assertThat(read.record().header().version().isOfExpiry()).isTrue();
        assertThat(((Result.Kept) read.result()).held().read().value()).isEmpty();
        Propose put = propose(write(put("new", CREATE_ONLY)), held(ended));
        assertThat(put.result()).isEqualTo(done(VERSION, true, 4));
    }

    @Test
    void aFailedConditionOnAnExpiredValueWritesATombstone() {
        StoredRecord ended = record(ballot(3), 3, "ended", NOW.toEpochMilli());
        Conditions ifMatch = new Conditions(new Tags.OneOf(Set.of(version(3))), null);
        Propose propose = propose(write(put("new", ifMatch)), headerOnly(ended));
        assertThat(propose.result()).isEqualTo(new Result.Failed(Optional.empty()));
        assertThat(propose.record().header().tombstone()).isTrue();
    }

    @Test
    void nothingExpiresWithoutATrustedTime() {
        StoredRecord ended = record(ballot(3), 3, "ended", NOW.toEpochMilli());
        Decision read = new IdentityOperation().decide(promises(held(ended)), BALLOT, TrustedTime.UNKNOWN);
        assertThat(((Propose) read).record()).isEqualTo(ended.at(BALLOT));
        Decision put = write(put("new", CREATE_ONLY)).decide(promises(held(ended)), BALLOT, TrustedTime.UNKNOWN);
        assertThat(put).isEqualTo(new Decision.Resolution(new Result.Failed(Optional.of(version(3)))));
    }

    @Test
    void aValueExpiresAtTheTimeSetByTheGateway() {
        Mutation mutation = new Mutation(OP, Conditions.NONE, new Effect.Put(body("new"), Duration.ofSeconds(30)));
        Instant end = NOW.plusSeconds(30);
        Propose propose = propose(new Write(mutation, VERSION, Optional.of(end)), ReplicaValue.NOTHING);
        assertThat(propose.record().header().expiresAtMillis()).isEqualTo(end.toEpochMilli());
    }

    @Test
    void settlingAcceptsTheNewestRecordAgainUnchanged() {
        Propose propose = propose(new IdentityOperation(), held(record(2, "two")), held(record(1, "one")));
        assertThat(propose.record()).isEqualTo(record(2, "two").at(BALLOT));
    }

    @Test
    void anAbsentRowOutranksAStragglerOfAnOlderEpoch() {
        Ballot older = new Ballot(EPOCH - 1, BALLOT.hlc(), 7);
        ReplicaValue straggler = held(record(older, 1, "straggler", RecordHeader.NEVER));
        Propose propose = propose(new IdentityOperation(), straggler, ReplicaValue.NOTHING);
        assertThat(propose.record().header().tombstone()).isTrue();
        assertThat(propose.record().header().version().isOfExpiry()).isFalse();
        assertThat(((Result.Kept) propose.result()).held().read().value()).isEmpty();
    }

    @Test
    void fullDisksRefuseGrowthAndNothingElse() {
        Promises full = new Promises(List.of(held(record(1, "old"))), true);
        assertThat(write(put("new", Conditions.NONE)).decide(full, BALLOT, TIME)).isEqualTo(new Decision.Full());
        assertThat(write(new Mutation(OP, Conditions.NONE, new Effect.Delete())).decide(full, BALLOT, TIME))
                .isInstanceOf(Propose.class);
        assertThat(new IdentityOperation().decide(full, BALLOT, TIME)).isInstanceOf(Propose.class);
    }

    private static Write write(Mutation mutation) {
        return new Write(mutation, VERSION, Optional.empty());
    }

    private static Propose propose(RegisterOperation operation, ReplicaValue... held) {
        return (Propose) operation.decide(promises(held), BALLOT, TIME);
    }

    /** The record that results when the given number of writes by other clients follow this record. */
    private static StoredRecord behind(StoredRecord record, int writes) {
        RecordHeader header = record.header();
        WriteHistory history = header.history();
        for (int i = 1; i <= writes; i++) {
            history = history.push(new AppliedOp(OpId.once(98L << 32 | i), version(100 + i), false));
        }
        return new StoredRecord(
                new RecordHeader(ballot(100 + writes), version(100 + writes), false, RecordHeader.NEVER, history),
                body("later"));
    }

    @Test
    void aFunctionUpdatesTheNewestValueAndKeepsItsExpiry() {
        StoredRecord there = record(ballot(3), 3, "a", NOW.plusSeconds(9).toEpochMilli());
        Propose propose = propose(write(appending("b")), held(there), held(record(2, "old")));
        assertThat(propose.record().body()).isEqualTo(body("ab"));
        assertThat(applied(propose).value()).isEqualTo(body("ab"));
        assertThat(propose.record().header().expiresAtMillis()).isEqualTo(there.header().expiresAtMillis());
        assertThat(propose(write(appending("b")), ReplicaValue.NOTHING).record().body()).isEqualTo(body("b"));
    }

    @Test
    void anInitialTtlAppliesOnlyIfTheUpdateCreatesTheKey() {
        long initial = NOW.plusSeconds(60).toEpochMilli();
        long running = NOW.plusSeconds(9).toEpochMilli();
        assertThat(expiryWithInitialTtl(ReplicaValue.NOTHING)).isEqualTo(initial);
        assertThat(expiryWithInitialTtl(held(record(ballot(3), 3, "a", running)))).isEqualTo(running);
        assertThat(expiryWithInitialTtl(held(record(1, "a")))).isEqualTo(RecordHeader.NEVER);
        assertThat(expiryWithInitialTtl(held(record(ballot(3), 3, "a", NOW.minusSeconds(9).toEpochMilli()))))
                .isEqualTo(initial);
    }

    @Test
    void theResultOfAnUpdateCanChooseAnotherTtlOrNone() {
        ReplicaValue expiring = held(record(ballot(3), 3, "a", NOW.plusSeconds(9).toEpochMilli()));
        assertThat(expiryOf(Expiry.after(Duration.ofSeconds(20)), expiring))
                .isEqualTo(NOW.plusSeconds(20).toEpochMilli());
        assertThat(expiryOf(Expiry.after(null), expiring)).isEqualTo(RecordHeader.NEVER);
    }

    @Test
    void onlyAnUpdateWithoutATtlIsProposedAfterTheTrustedTimeIsLost() {
        Effect renewal = new Effect.Update(_ -> new Next.Value(body("a")), Duration.ofSeconds(60));
        Write delayed = new Write(new Mutation(OP, Conditions.NONE, renewal), VERSION, Optional.of(NOW));
        Promises promises = promises(held(record(1, "a")));
        assertThat(delayed.decide(promises, BALLOT, TrustedTime.UNKNOWN)).isEqualTo(new Decision.NoTrustedTime());
        assertThat(delayed.isSent()).isFalse();
        assertThat(write(appending("b")).decide(promises, BALLOT, TrustedTime.UNKNOWN)).isInstanceOf(Propose.class);
    }

    private static long expiryWithInitialTtl(ReplicaValue present) {
        return expiryOf(Expiry.KEPT, present);
    }

    private static long expiryOf(Expiry expiry, ReplicaValue present) {
        Effect update = new Effect.Update(_ -> new Next.Value(body("1"), expiry), Duration.ofSeconds(60));
        return propose(new Write(new Mutation(OP, Conditions.NONE, update), VERSION,
                Optional.of(NOW.plusSeconds(60))), present).record().header().expiresAtMillis();
    }

    /** The earlier proposal may still be stored, so reusing its version would give two values the same version. */
    @Test
    void aFunctionHasAVersionInEachRound() {
        Write operation = write(appending("b"));
        StoredRecord first = propose(operation, held(record(1, "a"))).record();
        Propose second = (Propose) operation.decide(promises(held(record(2, "c"))), ballot(200), TIME);
        assertThat(second.record().body()).isEqualTo(body("cb"));
        assertThat(second.record().header().version()).isNotEqualTo(first.header().version())
                .isEqualTo(operation.version());
    }

    @Test
    void aFunctionThatRefusesChangesNothingAndIsReportedWhenAQuorumHasTheValue() {
        Refused.Reason refusal = new Refused.Reason() {};
        Mutation refused = new Mutation(OP, Conditions.NONE, new Effect.Update(_ -> new Next.None(refusal), null));
        Propose propose = propose(write(refused), held(record(1, "a")), ReplicaValue.NOTHING);
        assertThat(propose.record()).isEqualTo(record(1, "a").at(BALLOT));
        assertThat(propose.result()).isEqualTo(new Result.Refused(refusal));
    }

    @Test
    void aFunctionNeedsTheBody() {
        assertThat(write(appending("b")).decide(promises(headerOnly(record(1, "a"))), BALLOT, TIME))
                .isEqualTo(new Decision.NeedsBody());
    }

    @Test
    void aRetryGetsItsFunctionsResultEvenIfThatWasReplaced() {
        Instant end = NOW.plusSeconds(30);
        Write operation = new Write(appending("b"), VERSION, Optional.of(end));
        StoredRecord own = propose(operation, ReplicaValue.NOTHING).record();
        Applied there = applied((Propose) operation.decide(promises(held(own)), ballot(200), TIME));
        assertThat(there.value()).isEqualTo(body("b"));
        assertThat(there.expiresAt()).isEqualTo(end);
        Applied replaced = applied((Propose) operation.decide(promises(held(behind(own, 1))), ballot(200), TIME));
        assertThat(replaced).isEqualTo(there);
    }

    private static Applied applied(Propose propose) {
        return ((Result.Done) propose.result()).applied();
    }

    private static Mutation appending(String more) {
        return new Mutation(OP, Conditions.NONE, new Effect.Update(present -> new Next.Value(
                body((present == null ? "" : new String(present.value().array(), StandardCharsets.UTF_8)) + more)),
                null));
    }

    private static Result done(Version version, boolean created, int number) {
        return new Result.Done(new Applied(version, created, null,
                OptionalLong.of(WriteHistory.beginningIn(EPOCH).fence(number)), null));
    }
}
