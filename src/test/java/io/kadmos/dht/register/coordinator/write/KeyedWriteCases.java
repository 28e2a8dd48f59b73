package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.SlotSettings;

/**
 * Loses single requests of idempotent additions (protocol.md R19, R29, R30). Unless it says otherwise, each case
 * returns whether an addition was applied twice, or acknowledged without being applied. The seed is not used.
 */
public final class KeyedWriteCases {

    private KeyedWriteCases() {}

    /** One member accepts a write that is never chosen. A shared round sees it, and fails too. */
    public static Optional<Boolean> unchosenWrite(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId unchosen = counter.newWrite();
        OpId[] later = counter.newWrites(WriteHistory.REMEMBERED);
        counter.loseAccepts(KEY, counter.replicas.first, counter.replicas.third);
        counter.add(unchosen);
        counter.add(later);
        counter.isolate(counter.replicas.second);
        Stream.of(later).forEach(counter::add);
        return counter.isMiscountedAfterRetryOf(unchosen);
    }

    /** The retry of an evicted write is queued behind a new write. */
    public static Optional<Boolean> queuedRetry(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId retried = counter.newWrite();
        counter.add(retried);
        counter.replaceHistory();
        counter.add(counter.newWrite(), retried);
        return counter.isMiscounted();
    }

    /** A retry is queued behind the write that evicts its first attempt, which has no record yet. */
    public static Optional<Boolean> retryBehindItsEviction(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId[] shared = counter.newWrites(WriteHistory.REMEMBERED);
        counter.add(shared);
        counter.add(counter.newWrite(), shared[0], counter.newWrite());
        return counter.isMiscounted();
    }

    /** Additions share a round. Returns whether two of them get the same version. */
    public static Optional<Boolean> sharedAdditions(long seed) {
        KeyedCounter counter = new KeyedCounter();
        return Optional.of(counter.add(counter.newWrites(WriteHistory.REMEMBERED)).stream()
                .map(outcome -> ((Written) outcome).applied().version()).distinct().count() < WriteHistory.REMEMBERED);
    }

    /** The near member has the key's latest record, but not the idempotency record of the retried write. */
    public static Optional<Boolean> recordMissedByTheNearMember(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId retried = counter.newWrite();
        counter.loseAccepts(counter.recordOf(retried), counter.replicas.first);
        counter.add(retried);
        counter.replaceHistory();
        return counter.isMiscountedAfterRetryOf(retried);
    }

    /** The near member has missed the retried write and all later ones, so the early ACCEPT is withdrawn. */
    public static Optional<Boolean> nearMemberBehind(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId retried = counter.newWrite();
        counter.isolate(counter.replicas.first);
        counter.add(retried);
        // These entries need no records. Storing one would take a second round, which repeats the lookup.
        for (int i = 0; i < WriteHistory.REMEMBERED; i++) {
            counter.add(counter.newPlainWrite());
        }
        counter.heal();
        return counter.isMiscountedAfterRetryOf(retried);
    }

    /** Only the near member has the record of the entry that is evicted. */
    public static Optional<Boolean> recordAtTheNearMemberOnly(long seed) {
        KeyedCounter counter = new KeyedCounter();
        return evictAndRetry(counter, addWithoutRecordAt(counter, counter.replicas.second, counter.replicas.third));
    }

    /** Only the near member has the record. The others have the empty row of an identity round. */
    public static Optional<Boolean> emptyRowAtTheFarMember(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId retried = addWithoutRecordAt(counter, counter.replicas.second, counter.replicas.third);
        StoredRecord empty = counter.replicas.tombstone(1);
        counter.replicas.second.hold(counter.recordOf(retried), empty);
        counter.replicas.third.hold(counter.recordOf(retried), empty);
        return evictAndRetry(counter, retried);
    }

    /** All members have the empty row of an identity round instead of the record. */
    public static Optional<Boolean> emptyRowEverywhere(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId retried = addWithoutRecordAt(counter, counter.replicas.members.toArray(ReplicaFixture[]::new));
        counter.replicas.allHold(counter.recordOf(retried), counter.replicas.tombstone(1));
        return evictAndRetry(counter, retried);
    }

    /** The slot is sealed while a record is stored, and state transfers give that record to two of three members. */
    public static Optional<Boolean> recordOfAnOlderEpoch(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId retried = addWithoutRecordAt(counter, counter.replicas.third);
        counter.replicas.beginSecondEpoch();
        return evictAndRetry(counter, retried);
    }

    /** Another gateway completes a write. Its own gateway resumes after the write's record has been collected. */
    public static Optional<Boolean> resumedAfterTheCollection(long seed) {
        KeyedCounter counter = new KeyedCounter();
        OpId suspended = counter.newWrite();
        counter.loseAccepts(KEY, counter.replicas.first, counter.replicas.third);
        List<WriteOutcome> outcomes = counter.add(Duration.ofHours(1), suspended);
        counter.heal();
        counter.replaceHistory();
        counter.replicas.beginSecondEpoch();
        counter.replicas.pass(SlotSettings.DEFAULT.forgetAfter());
        counter.replicas.members
                .forEach(each -> each.replica.rows().eraseIf(SLOT, counter.recordOf(suspended), () -> true, () -> {}));
        counter.replicas.lostCalls.forEach(call -> call.accept(new CallResult.TimedOut()));
        counter.replicas.pass(Duration.ofSeconds(1));
        return outcomes.isEmpty() ? Optional.empty() : counter.isMiscounted();
    }

    private static OpId addWithoutRecordAt(KeyedCounter counter, ReplicaFixture... members) {
        OpId write = counter.newWrite();
        counter.loseAccepts(counter.recordOf(write), members);
        counter.add(write);
        // The record is stored with one of the next writes, which must come before the one that evicts its entry.
        for (int i = 1; i < WriteHistory.REMEMBERED && counter.replicas.lostCalls.isEmpty(); i++) {
            counter.add(counter.newWrite());
        }
        assertThat(counter.replicas.lostCalls).as("lost writes of the record").isNotEmpty();
        counter.heal();
        return write;
    }

    private static Optional<Boolean> evictAndRetry(KeyedCounter counter, OpId retried) {
        counter.replaceHistory();
        counter.isolate(counter.replicas.first);
        return counter.isMiscountedAfterRetryOf(retried);
    }
}
