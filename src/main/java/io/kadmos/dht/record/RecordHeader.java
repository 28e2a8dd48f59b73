package io.kadmos.dht.record;

import java.util.Objects;

/**
 * A record without its body: all that a gateway needs to decide on an operation (protocol.md §4).
 *
 * @param accepted the ballot at which a replica accepted the record
 * @param version identifies the write that set the value
 * @param expiresAtMillis when the value expires, in milliseconds since 1970, or {@link #NEVER}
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
     * Whether the value has expired; always false if the time is unknown. A gateway that finds an expired value commits
     * a tombstone before it responds (protocol.md G5).
     */
    public boolean isExpiredAt(TrustedTime now) {
        return expiresAtMillis != NEVER && now.hasCome(expiresAtMillis);
    }

    /** Returns this header with a different history. */
    public RecordHeader with(WriteHistory other) {
        return new RecordHeader(accepted, version, tombstone, expiresAtMillis, other);
    }

    /** Returns this header with a different accepted ballot. */
    public RecordHeader at(Ballot ballot) {
        return new RecordHeader(ballot, version, tombstone, expiresAtMillis, history);
    }
}
