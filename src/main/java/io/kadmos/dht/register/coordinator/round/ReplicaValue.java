package io.kadmos.dht.register.coordinator.round;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Read;

/**
 * What one replica returned for a key: nothing, or a record whose body may be omitted. Immutable and thread-safe.
 *
 * @param header of the record; null if the replica holds nothing
 * @param body of the record; null if the replica holds nothing or omitted the body
 */
public record ReplicaValue(@Nullable RecordHeader header, @Nullable Body body) {

    /** The replica holds no row for the key. */
    public static final ReplicaValue NOTHING = new ReplicaValue(null, null);

    /** The accepted ballot; an absent key counts as accepted at the floor of the epoch (protocol.md R6). */
    public Ballot accepted(int epoch) {
        return header == null ? Ballot.absentIn(epoch) : header.accepted();
    }

    /** Returns the value with the higher ballot; for equal ballots, one that has a body. */
    public static ReplicaValue newer(ReplicaValue a, ReplicaValue b, int epoch) {
        int order = a.accepted(epoch).compareTo(b.accepted(epoch));
        return order > 0 || (order == 0 && a.hasBody()) ? a : b;
    }

    /** Whether the body is present or not needed. */
    public boolean hasBody() {
        return header == null || header.tombstone() || body != null;
    }

    /** The record, to be accepted again at a ballot. Throws if the body was left out. */
    public StoredRecord record(Ballot ballot) {
        if (header == null || !hasBody()) {
            throw new IllegalStateException("a record cannot be accepted again without its body");
        }
        return new StoredRecord(header.at(ballot), header.tombstone() || body == null ? Body.NONE : body);
    }

    /** The version of the value at a moment; empty for nothing, for a tombstone and for an expired value. */
    public Optional<Version> version(TrustedTime now) {
        return header == null || header.unlocked().tombstone() || header.isExpiredAt(now)
                ? Optional.empty()
                : Optional.of(header.version());
    }

    /**
     * Whether clients may be told the version of this record once it is chosen. An expiry counts only after its
     * tombstone is accepted (protocol.md G5), and the transaction that holds a lock may already have committed.
     */
    public boolean showsVersionAt(TrustedTime now) {
        return lock() == null && !isExpiredAt(now);
    }

    /** Whether the value has expired and no tombstone has replaced it yet. */
    public boolean isExpiredAt(TrustedTime now) {
        return header != null && header.isExpiredAt(now);
    }

    /** The value at a time: this one, or the tombstone that a round at this ballot writes for an expired value. */
    public ReplicaValue at(TrustedTime now, Ballot ballot) {
        return isExpiredAt(now) ? tombstone(ballot) : this;
    }

    /** The tombstone that replaces an expired value or an absent key. Its version is derived from the ballot. */
    public ReplicaValue tombstone(Ballot ballot) {
        Version version = header == null
                ? new Version(ballot.hlc(), ballot.proposer())
                : Version.ofExpiry(ballot.hlc());
        return new ReplicaValue(new RecordHeader(ballot, version, true, RecordHeader.NEVER, history(ballot.epoch())),
                Body.NONE);
    }

    /** The write history of the record; a new one that starts in this epoch if the key is absent. */
    public WriteHistory history(int epoch) {
        return header == null ? WriteHistory.beginningIn(epoch) : header.history();
    }

    /** The lock of a transaction, if the record has one. */
    public @Nullable TransactionLock lock() {
        return header == null ? null : header.lock();
    }

    /** The state that the key has under its lock, if it has one. */
    public ReplicaValue unlocked() {
        return header == null || header.lock() == null ? this : new ReplicaValue(header.unlocked(), body);
    }

    /** The result for a client, whatever lock the key has. Throws if the body was omitted. */
    public Read read() {
        if (header == null || header.unlocked().tombstone()) {
            return new Read(Optional.empty());
        }
        if (body == null) {
            throw new IllegalStateException("a read result requires the body");
        }
        return new Read(Optional.of(new Read.Value(header.version(), body, expiry())));
    }

    /** When the value expires; null if it does not. */
    public @Nullable Instant expiry() {
        return header == null || header.expiresAtMillis() == RecordHeader.NEVER
                ? null
                : Instant.ofEpochMilli(header.expiresAtMillis());
    }
}
