package io.kadmos.dht.record;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The time that a node uses for expiry decisions, if its clock is trusted (protocol.md G6). Every expiry decision
 * requires an instance, obtained from the single component that knows whether the clock is trusted. While the time is
 * unknown, nothing expires. Immutable and thread-safe.
 *
 * @param instant the time; empty while it is unknown
 * @param counted how long the node has trusted this time base, measured by its uptime
 */
public record TrustedTime(Optional<Instant> instant, Duration counted) {

    /** The node has no trusted time. */
    public static final TrustedTime UNKNOWN = new TrustedTime(Optional.empty(), Duration.ZERO);

    /** Creates a known time whose time base has been trusted for the given duration. */
    public static TrustedTime of(Instant instant, Duration counted) {
        return new TrustedTime(Optional.of(instant), counted);
    }

    /** Whether the given time, in milliseconds since 1970, has been reached. False if the time is unknown. */
    public boolean hasCome(long millis) {
        return instant.isPresent() && instant.get().toEpochMilli() >= millis;
    }

    /**
     * Whether at least the given duration has passed since a moment, even if all clocks were stepped since then. A
     * moment before the node began to trust this time base is only as old as that beginning. False if the time is
     * unknown.
     */
    public boolean isPast(Instant moment, Duration span) {
        return counted.compareTo(span) >= 0 && hasCome(moment.plus(span).toEpochMilli());
    }
}
