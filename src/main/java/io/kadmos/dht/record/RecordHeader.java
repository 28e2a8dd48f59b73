package io.kadmos.dht.record;

import java.util.Objects;

/**
 * A record without its body: what a gateway needs in order to decide (protocol.md §4).
 *
 * @param accepted the ballot at which a replica accepted the record
 * @param version names the write that set the value
 * @param expiresAtMillis milliseconds since 1970 at which the value expires, or {@link #NEVER}
 */
public record RecordHeader(Ballot accepted, Version version, boolean tombstone, long expiresAtMillis,
        WriteHistory history) {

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
    }

    /**
     * Whether the value has expired. A gateway that sees this sets the tombstone before it answers (protocol.md G5). By
     * an unknown time it has not.
     */
    public boolean isExpiredAt(TrustedTime now) {
        return expiresAtMillis != NEVER && now.hasCome(expiresAtMillis);
    }

    /** The same outline with another history. */
    public RecordHeader with(WriteHistory other) {
        return new RecordHeader(accepted, version, tombstone, expiresAtMillis, other);
    }

    /** The same outline, accepted at another ballot. */
    public RecordHeader at(Ballot ballot) {
        return new RecordHeader(ballot, version, tombstone, expiresAtMillis, history);
    }
}
