package io.kadmos.dht.register.coordinator.write;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.CommittedWrite;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * Removes the lock of a transaction that has been decided, and applies the transaction's write of the key, if any
 * (protocol.md X3). It can be repeated by any gateway. When it succeeds, a record without this lock is chosen.
 *
 * @param write null if the transaction was aborted, or does not write the key
 */
public record ReleaseTransactionLock(Version transaction, @Nullable CommittedWrite write) implements RegisterOperation {

    @Override
    public boolean needsBody() {
        return write == null;
    }

    @Override
    public boolean wantsEarlyAccept() {
        return true;
    }

    @Override
    public Decision decide(Promises promises, Ballot ballot, TrustedTime now) {
        ReplicaValue newest = promises.newest(ballot.epoch());
        if (!isOwn(newest.lock())) {
            return confirm(promises, ballot, now);
        }
        if (write == null) {
            ReplicaValue before = newest.unlocked();
            return Decision.reaccept(before, ballot, new Result.Kept(before));
        }
        StoredRecord after = write.appliedTo(Objects.requireNonNull(newest.header()), ballot);
        return new Decision.Propose(after, new Result.Kept(new ReplicaValue(after.header(), after.body())));
    }

    @Override
    public boolean mayRemove(TransactionLock lock) {
        return lock.transaction().equals(transaction);
    }

    /** Whether the lock belongs to this transaction. A slow gateway may find the lock of a later transaction. */
    boolean isOwn(@Nullable TransactionLock lock) {
        return lock != null && lock.transaction().equals(transaction);
    }

    /** Another gateway has removed the lock, but perhaps at one member only. The others would bring it back. */
    Decision confirm(Promises promises, Ballot ballot, TrustedTime now) {
        ReplicaValue newest = promises.newest(ballot.epoch());
        return promises.areChosen(ballot.epoch())
                ? new Decision.Resolution(new Result.Kept(newest))
                : Decision.reaccept(newest.at(now, ballot), ballot, new Result.Kept(newest));
    }
}
