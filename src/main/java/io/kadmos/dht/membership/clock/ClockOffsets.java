package io.kadmos.dht.membership.clock;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.Moment;

/**
 * Estimates the clocks of other nodes from the times in their responses. It keeps the newest measurement for
 * {@link #MAX_NODES} nodes, relative to this node's uptime, so a step of the local wall clock invalidates none of them.
 * Pure.
 */
final class ClockOffsets {

    /** More nodes make the median no better. When there are more, the oldest measurement is dropped. */
    static final int MAX_NODES = 256;
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** Limit on reported times: about 3,000 years before and after 1970. Sums of such values do not overflow. */
    private static final long MAX_MILLIS = 100_000_000_000_000L;
    /** The other node may read its clock at any point of the round trip, so a longer round trip is too imprecise. */
    static final Duration MAX_ROUND_TRIP = Duration.ofMillis(400);

    /** By node: what its clock showed when this node's uptime began, in milliseconds since 1970; the oldest first. */
    private final Map<Id, Long> beginnings = new LinkedHashMap<>();
    private final Duration maxRoundTrip;

    /** Takes no measurement from a longer round trip than this. */
    ClockOffsets(Duration maxRoundTrip) {
        this.maxRoundTrip = maxRoundTrip;
    }

    /** Records another node's time from a response that arrived at this uptime. */
    void measured(Id node, long wallMillis, Duration roundTrip, Duration receivedAt) {
        if (roundTrip.compareTo(maxRoundTrip) > 0) {
            return;
        }
        beginnings.remove(node);
        beginnings.put(node, inRange(wallMillis) - (receivedAt.toNanos() - roundTrip.toNanos() / 2) / NANOS_PER_MILLI);
        if (beginnings.size() > MAX_NODES) {
            beginnings.remove(beginnings.keySet().iterator().next());
        }
    }

    void forget(Id node) {
        beginnings.remove(node);
    }

    void clear() {
        beginnings.clear();
    }

    /** How far a clock of this node is from the median. */
    Skew skew(Moment own) {
        return Skew.of(ahead(own));
    }

    /**
     * The time on which more than half of the clocks, counting the local one, agree to within {@link Skew#UNREADY}. It
     * is the local time if the local clock is in that majority. Empty if there is no such time or no other clock.
     *
     * @param nodes the number of nodes, including this one; nodes without a measurement agree with no other node
     */
    Optional<Instant> majority(Moment own, int nodes) {
        List<Long> all = Stream.concat(Stream.of(0L), ahead(own).stream()).sorted().toList();
        long middle = all.get((all.size() - 1) / 2);
        long agreeing = all.stream().filter(each -> isNear(each - middle)).count();
        if (all.size() < 2 || 2 * agreeing <= Math.max(all.size(), nodes)) {
            return Optional.empty();
        }
        return Optional.of(isNear(middle) ? own.wall() : own.wall().plusMillis(middle));
    }

    /** How many milliseconds each clock is ahead of the given local clock. */
    private List<Long> ahead(Moment own) {
        long beginning = inRange(own.wall().toEpochMilli()) - own.uptime().toMillis();
        return beginnings.values().stream().map(each -> each - beginning).toList();
    }

    private static boolean isNear(long millis) {
        return Math.abs(millis) <= Skew.UNREADY.toMillis();
    }

    private static long inRange(long millis) {
        return Math.clamp(millis, -MAX_MILLIS, MAX_MILLIS);
    }
}
