package io.kadmos.client.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * A point in time that has passed as soon as either clock says so. The monotonic clock stands still while a machine is
 * suspended, and the wall clock can be set back, but locks and idempotency records expire in both cases. Immutable.
 */
public final class Deadline {

    private static final Duration MAX_TIMEOUT = Duration.ofDays(100 * 365);
    private static final Deadline NEVER = after(MAX_TIMEOUT);

    private final InstantSource clock;
    private final long nanos;
    private final Instant instant;

    private Deadline(InstantSource clock, long nanos, Instant instant) {
        this.clock = clock;
        this.nanos = nanos;
        this.instant = instant;
    }

    static Deadline after(Duration duration, InstantSource clock) {
        Duration limited = min(duration, MAX_TIMEOUT);
        return new Deadline(clock, System.nanoTime() + limited.toNanos(), clock.instant().plus(limited));
    }

    public static Deadline after(Duration duration) {
        return after(duration, InstantSource.system());
    }

    public static Deadline never() {
        return NEVER;
    }

    /** Whether this is {@link #never}, and not a deadline that somebody has chosen. */
    boolean isNever() {
        return equals(NEVER);
    }

    public Deadline plus(Duration duration) {
        return new Deadline(clock, nanos + duration.toNanos(), instant.plus(duration));
    }

    public Deadline orEarlier(Deadline other) {
        return remaining().compareTo(other.remaining()) <= 0 ? this : other;
    }

    boolean isAfter(Deadline other) {
        return nanos - other.nanos > 0;
    }

    public boolean hasPassed() {
        return remaining().isZero();
    }

    /** The time that is left, which is never negative. */
    public Duration remaining() {
        Duration left = min(Duration.ofNanos(nanos - System.nanoTime()), Duration.between(clock.instant(), instant));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** The time that is left, but no more than a limit. */
    public Duration remainingUpTo(Duration limit) {
        return min(remaining(), limit);
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
