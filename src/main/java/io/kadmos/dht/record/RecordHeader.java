package io.kadmos.dht.record;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record without its body: all that a gateway needs to decide on an operation (protocol.md §4).
 *
 * @param accepted the ballot at which a replica accepted the record
 * @param version identifies the write that set the value
 * @param expiresAtMillis when the value expires, in milliseconds since 1970, or {@link #NEVER}
 * @param lock null unless a transaction holds the key
 */
public record RecordHeader(Ballot accepted, Version version, boolean tombstone, long expiresAtMillis,
        WriteHistory history, @Nullable TransactionLock lock) {

    /** The expiry of a value that does not expire. */
    public static final long NEVER = 0;

    /** A tombstone never expires. */
    public RecordHeader {
        Objects.requireNonNull(accepted);
        Objects.requireNonNull(version);
        Objects.requireNonNull(history);
        if (expiresAtMillis < 0 || (tombstone && expiresAtMillis != NEVER)) {
            throw new IllegalArgumentException("an expiry must not be negative, and a tombstone has none: expiry "
                    + expiresAtMillis + ", tombstone " + tombstone);
        }
        if (tombstone && lock != null) {
            throw new IllegalArgumentException("a tombstone must not have a lock");
        }
    }

    /** A header without a lock. */
    public RecordHeader(Ballot accepted, Version version, boolean tombstone, long expiresAtMillis,
            WriteHistory history) {
        this(accepted, version, tombstone, expiresAtMillis, history, null);
    }

    /** This header with the lock of a transaction. */
    public RecordHeader lockedBy(Version transaction, long priority) {
        return new RecordHeader(accepted, version, false, expiresAtMillis, history,
                new TransactionLock(transaction, priority, tombstone));
    }

    /** The state that the key has under its lock, if it has one. */
    public RecordHeader unlocked() {
        return lock == null ? this : new RecordHeader(accepted, version, lock.wasAbsent(), expiresAtMillis, history);
    }

    /**
     * Whether the value has expired; always false if the time is unknown, or while the key is locked. A gateway that
     * finds an expired value commits a tombstone before it responds (protocol.md G5).
     */
    public boolean isExpiredAt(TrustedTime now) {
        return expiresAtMillis != NEVER && lock == null && now.hasCome(expiresAtMillis);
    }

    /** Whether this is a tombstone whose only write is its own delete. */
    public boolean isDeleteOfNothing() {
        List<AppliedOp> writes = history.newest();
        return tombstone && writes.size() == 1 && writes.getFirst().version().equals(version);
    }

    /** Returns this header with a different history. */
    public RecordHeader with(WriteHistory other) {
        return new RecordHeader(accepted, version, tombstone, expiresAtMillis, other, lock);
    }

    /** Returns this header with a different accepted ballot. */
    public RecordHeader at(Ballot ballot) {
        return new RecordHeader(ballot, version, tombstone, expiresAtMillis, history, lock);
    }
}
