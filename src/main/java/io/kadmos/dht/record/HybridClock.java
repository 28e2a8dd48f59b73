package io.kadmos.dht.record;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A hybrid logical clock (HLC; Kulkarni et al., 2014). A timestamp, called a reading in this API, has 48 bits of
 * milliseconds since 1970 and a 16-bit counter that overflows into the milliseconds. Timestamps only increase, and are
 * never lower than a timestamp adopted from another node (protocol.md R1, W11).
 *
 * <p>
 * The clock does not adopt arbitrary timestamps (protocol.md W14). It tracks the greatest trusted timestamp, based on
 * the previous run's promise ceiling, the wall clock, and the timestamps of most other nodes. It rejects timestamps
 * more than {@link #MAX_LEAD} above that. A rejected timestamp does not raise the trusted one, so many small jumps
 * advance the clock no further than a single jump. Not thread-safe: event loop only.
 */
public final class HybridClock {

    /**
     * How far a timestamp may be ahead of the trusted timestamp: more than the error from a wrong time zone. A node
     * that was stopped for longer learns the time from its peers within seconds.
     */
    public static final Duration MAX_LEAD = Duration.ofDays(1);
    /** The greatest timestamp that a message may carry, in the year 4199. */
    public static final long MAX_READING = (1L << 62) - 1;
    /**
     * The greatest timestamp that a clock ever adopts, in the year 3084. The range up to {@link #MAX_READING} leaves
     * enough timestamps for a million per second for 70,000 years.
     */
    static final long MAX_ADOPTED = 1L << 61;

    private static final int LOGICAL_BITS = 16;
    private static final Instant END = Instant.ofEpochMilli(MAX_ADOPTED >>> LOGICAL_BITS);

    private final @Nullable Supplier<Evidence> evidence;
    /** The greatest trusted timestamp. Never decreases. */
    private long trusted;
    private long latest;

    /** Sources of time other than the local wall clock, which may be wrong. Event loop only. */
    public interface Evidence {

        /** The wall-clock time that the cluster agrees on; empty while this node cannot determine it. */
        Optional<Instant> time();

        /** The greatest timestamp that most other nodes have reached, if this node rejected it; otherwise 0. */
        long shown();
    }

    /** Creates a clock outside a cluster, which trusts the wall clock. Its first tick exceeds {@code floor}. */
    public HybridClock(long floor) {
        this(floor, null);
    }

    /** Creates a clock that trusts the evidence instead of the wall clock. Its first tick exceeds {@code floor}. */
    public HybridClock(long floor, @Nullable Supplier<Evidence> evidence) {
        this.evidence = evidence;
        latest = Math.clamp(floor, 0, MAX_READING);
        trusted = latest;
    }

    /** The smallest timestamp in an instant's millisecond, clamped to the valid range. */
    public static long at(Instant instant) {
        Instant possible = instant.isBefore(Instant.EPOCH) ? Instant.EPOCH : instant;
        return possible.isAfter(END) ? MAX_ADOPTED : possible.toEpochMilli() << LOGICAL_BITS;
    }

    /** A duration as the difference between two timestamps, in whole milliseconds. */
    public static long span(Duration duration) {
        return duration.toMillis() << LOGICAL_BITS;
    }

    /** The wall-clock time of a timestamp, to the millisecond. */
    public static Instant time(long hlc) {
        return Instant.ofEpochMilli(hlc >>> LOGICAL_BITS);
    }

    /** Whether a number is a valid timestamp. */
    public static boolean isReading(long hlc) {
        return hlc >= 0 && hlc <= MAX_READING;
    }

    /**
     * Returns a timestamp greater than all timestamps returned or adopted before. While the node has no trusted time,
     * the clock only increments. Timestamps based on a wrong wall clock would stay ahead of all other nodes
     * permanently, and each restart would push them further.
     */
    public long tick(Instant wall) {
        Optional<Instant> time = evidence == null ? Optional.of(wall) : evidence.get().time();
        long reading = time.map(HybridClock::at).orElse(0L);
        trusted = Math.max(trusted, reading);
        latest = Math.max(latest + 1, reading);
        return latest;
    }

    /** Adopts a peer's timestamp if it is greater. Returns false, and adopts nothing, if it is too far ahead. */
    public boolean observe(long hlc) {
        if (!reaches(hlc)) {
            return false;
        }
        latest = Math.max(latest, hlc);
        return true;
    }

    /** Whether a timestamp is close enough for this node to promise, accept or adopt it. */
    public boolean reaches(long hlc) {
        if (hlc >= 0 && hlc <= Math.max(latest, horizon())) {
            return true;
        }
        learn();
        return hlc >= 0 && hlc <= horizon();
    }

    /**
     * Whether this clock is too far ahead of both the current time and a peer's timestamp, so that the peer rejects
     * this node's timestamps. A timestamp that is merely old does not count, because time has passed since.
     */
    public boolean outruns(long hlc) {
        return isTooFar(hlc) && evidence != null
                && evidence.get().time().filter(time -> isTooFar(at(time))).isPresent();
    }

    private boolean isTooFar(long behind) {
        return latest - behind > span(MAX_LEAD);
    }

    /** Adopts one of this node's own timestamps, such as its promise ceiling. */
    public void resume(long own) {
        latest = Math.max(latest, Math.min(own, MAX_READING));
    }

    /** The greatest timestamp returned or adopted so far. */
    public long latest() {
        return latest;
    }

    private long horizon() {
        return Math.min(MAX_ADOPTED, trusted + span(MAX_LEAD));
    }

    private void learn() {
        if (evidence != null) {
            evidence.get().time().ifPresent(known -> trusted = Math.max(trusted, at(known)));
            trusted = Math.max(trusted, Math.min(evidence.get().shown(), MAX_ADOPTED));
        }
    }
}
