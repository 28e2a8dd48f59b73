package io.kadmos.dht.membership.clock;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * How far this node's wall clock is from the median of the known nodes, including itself. No safety guarantee of the
 * protocol depends on clocks (protocol.md §1). They affect the precision of expiry, and how fairly gateways share a
 * key. Immutable and thread-safe.
 *
 * @param offset positive if this node's clock is ahead
 */
public record Skew(Duration offset, Level level) {

    /** From this distance on, an operator should check the clocks. */
    public static final Duration ALARM = Duration.ofMillis(500);
    /**
     * Two clocks further apart than this disagree. A node that is further from the median of at least three clocks
     * rejects writes with a TTL and expires no keys (protocol.md G6).
     */
    public static final Duration UNREADY = Duration.ofSeconds(10);
    private static final Duration UNREADY_BEHIND = UNREADY.negated();
    /** Minimum number of nodes, including this one: with two clocks, it is unknown which one is wrong. */
    public static final int MIN_NODES = 3;

    static final Skew NONE = new Skew(Duration.ZERO, Level.FINE);

    /** How far the clock is from the median. */
    public enum Level {
        FINE, ALARM, UNREADY
    }

    /** Whether this node's clock may decide about what expires. */
    public boolean isTrusted() {
        return level != Level.UNREADY;
    }

    /** The skew that follows from how many milliseconds each other node's clock is ahead of this one. */
    static Skew of(List<Long> offsetsMillis) {
        if (offsetsMillis.size() + 1 < MIN_NODES) {
            return NONE;
        }
        List<Long> sorted = Stream.concat(Stream.of(0L), offsetsMillis.stream())
                .sorted().toList();
        long median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
        Duration own = Duration.ofMillis(-median);
        return new Skew(own, level(own.abs()));
    }

    /** Whether two clocks with this offset disagree, whichever is ahead. */
    static boolean isTooFar(Duration offset) {
        return offset.compareTo(UNREADY) > 0 || offset.compareTo(UNREADY_BEHIND) < 0;
    }

    private static Level level(Duration distance) {
        if (distance.compareTo(UNREADY) > 0) {
            return Level.UNREADY;
        }
        return distance.compareTo(ALARM) >= 0 ? Level.ALARM : Level.FINE;
    }
}
