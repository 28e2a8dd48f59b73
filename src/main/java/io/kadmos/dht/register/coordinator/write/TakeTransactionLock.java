package io.kadmos.dht.register.coordinator.write;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * Puts the lock of a transaction on a key, and returns the key's value (protocol.md X1). It can be repeated after any
 * failure. The write history cannot change under the lock, so this operation prepares the history for one more write,
 * and every gateway can then apply that write with the same result. Event loop only.
 */
public final class TakeTransactionLock implements RegisterOperation {

    private final Version transaction;
    private final long priority;
    private final Intent intent;
    private final boolean needsTimedChain;
    private KnownIdempotencyRecords idempotencyRecords = KnownIdempotencyRecords.NONE;
    private boolean wasBlocked;

    /** The most that the transaction may do to the key. */
    public enum Intent {
        READ, DELETE, PUT
    }

    /**
     * An operation for one attempt of a transaction.
     *
     * @param needsTimedChain whether the cluster was restored from a backup of another one (protocol.md R24)
     */
    public TakeTransactionLock(Version transaction, long priority, Intent intent, boolean needsTimedChain) {
        this.transaction = transaction;
        this.priority = priority;
        this.intent = intent;
        this.needsTimedChain = needsTimedChain;
    }

    /** Whether a round has met the lock of another transaction. */
    public boolean wasBlocked() {
        return wasBlocked;
    }

    @Override
    public boolean needsFreeSpace() {
        return intent == Intent.PUT;
    }

    @Override
    public void learn(UnaryOperator<KnownIdempotencyRecords> what) {
        idempotencyRecords = what.apply(idempotencyRecords);
    }

    @Override
    public boolean wantsEarlyAccept() {
        return true;
    }

    @Override
    public Decision decide(Promises promises, Ballot ballot, TrustedTime now) {
        ReplicaValue current = promises.newest(ballot.epoch()).at(now, ballot);
        TransactionLock lock = current.lock();
        if (lock != null) {
            wasBlocked |= !lock.transaction().equals(transaction);
            return lock.transaction().equals(transaction)
                    ? Decision.reaccept(current, ballot, new Result.Locked(current, promises.full()))
                    : new Decision.Resolution(new Result.Blocked(lock));
        }
        AppliedOp leaving = unrecordedEviction(current.history(ballot.epoch()), now);
        if (leaving != null) {
            return promises.areChosen(ballot.epoch()) || leaving.op().equals(idempotencyRecords.chosen())
                    ? new Decision.WriteIdempotencyRecord(leaving)
                    : Decision.reaccept(current, ballot, new Result.Chosen(leaving.op()));
        }
        if (!current.hasBody()) {
            return new Decision.NeedsBody();
        }
        StoredRecord locked = locked(current, ballot);
        return new Decision.Propose(locked,
                new Result.Locked(new ReplicaValue(locked.header(), locked.body()), promises.full()));
    }

    @Override
    public @Nullable AppliedOp unrecordedEviction(WriteHistory history, TrustedTime now) {
        AppliedOp leaving = history.nextToEvict();
        return leaving != null && intent != Intent.READ && idempotencyRecords.lacksRecordOf(leaving, now)
                ? leaving
                : null;
    }

    private StoredRecord locked(ReplicaValue current, Ballot ballot) {
        WriteHistory history = current.history(ballot.epoch());
        StoredRecord record = current.header() == null
                ? new StoredRecord(new RecordHeader(ballot, Version.ofPlaceholder(ballot.hlc()), true,
                        RecordHeader.NEVER, history), Body.NONE)
                : current.record(ballot);
        WriteHistory chain = needsTimedChain && intent != Intent.READ
                ? history.timedFrom(HybridClock.time(ballot.hlc()))
                : history;
        return new StoredRecord(record.header().with(chain).lockedBy(transaction, priority), record.body());
    }
}
