package io.kadmos.dht.membership.clock;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.Moment;

/**
 * The time by which a node decides what has expired (protocol.md G6). It is a wall-clock time on which more than half
 * of all nodes, including this one, have agreed, and it advances with the monotonic clock. A step of the local wall
 * clock moves it only by the time that the machine is known to have slept. After a step the node needs confirmation
 * from other nodes, because its monotonic clock may also have been paused without a trace. Pure.
 */
final class AgreedTime {

    /** A stepped wall clock is trusted again after running steadily this long, which leaves time to correct it. */
    static final Duration EVEN = Duration.ofHours(1);
    /** Maximum number of other nodes counted: in a large cluster, a node may not know half of the others. */
    private static final int MAX_OTHERS = 15;
    /** The other node may read its clock at any point of the round trip. */
    private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(2);

    /** The times that other nodes use. */
    private final ClockOffsets others = new ClockOffsets(MAX_ROUND_TRIP);
    /** The agreed time at some moment, or the wall clock at that moment while no time is agreed. */
    private Moment line;
    /** The uptime at which this node last switched to a different time. */
    private Duration countedSince;
    private Moment seen;
    /** The uptime at the last step of the local wall clock. */
    private Duration evenSince;
    private boolean isKnown;
    private boolean isConfirmed;

    AgreedTime(Moment start) {
        line = start;
        countedSince = start.uptime();
        seen = start;
        evenSince = start.uptime();
    }

    /** How much further the wall clock has moved than the monotonic clock since the last {@link #check}. */
    long jumpMillis(Moment now) {
        return now.wall().toEpochMilli() - seen.wall().toEpochMilli()
                - (now.uptime().toMillis() - seen.uptime().toMillis());
    }

    /** Adds time that the monotonic clock has missed. Must precede the {@link #check} of the same moment. */
    void slept(Duration sleep, Moment now) {
        countOn(new Moment(now.uptime(), at(now).plus(sleep)));
    }

    /**
     * Compares the wall clock with the monotonic clock. Must be called periodically and before any query. Returns
     * whether the wall clock has stepped since the last call.
     *
     * @param isAlone whether there is no other node to ask
     */
    boolean check(Moment now, boolean isAlone) {
        boolean hasStepped = !isNear(seen.wall().plus(now.since(seen)), now.wall());
        seen = now;
        if (hasStepped) {
            evenSince = now.uptime();
            others.clear();
            isConfirmed = false;
        }
        if (isAlone) {
            isKnown = true;
            isConfirmed = true;
        }
        if (!isKnown || (isAlone && isEven(now)) || isNear(at(now), now.wall())) {
            countOn(now);
        }
        return hasStepped;
    }

    /** Records the time that another node uses. A response to a request from before the last step may be very old. */
    void reported(Id node, long millis, Duration roundTrip, Moment now) {
        if (now.uptime().minus(roundTrip).compareTo(evenSince) >= 0) {
            others.measured(node, millis, roundTrip, now.uptime());
        }
    }

    /**
     * Evaluates the reported times. Agreement needs more than half of all nodes, not just of those that have responded:
     * two nodes that start with the same wrong time may reach each other first.
     *
     * @param otherNodes the number of other nodes. If there is only one, this node follows it when the stepped local
     *     wall clock agrees with it, which means that this machine was suspended
     */
    void decide(Moment now, int otherNodes) {
        int nodes = 1 + Math.min(otherNodes, MAX_OTHERS);
        Optional<Instant> agreed = others.majority(own(now), nodes);
        if (agreed.isEmpty() && otherNodes == 1 && !isConfirmed) {
            agreed = others.majority(now, nodes);
        }
        if (agreed.isPresent()) {
            countOn(new Moment(now.uptime(), agreed.get()));
            isKnown = true;
            isConfirmed = true;
        }
    }

    private void countOn(Moment now) {
        if (!isNear(at(now), now.wall())) {
            countedSince = now.uptime();
        }
        line = now;
    }

    void forget(Id node) {
        others.forget(node);
    }

    /** The time that this node reports: its wall clock if that runs steadily, otherwise the agreed time. */
    Moment own(Moment now) {
        return isEven(now) ? now : new Moment(now.uptime(), at(now));
    }

    /** The agreed time, or the wall clock while there is none. */
    Instant at(Moment now) {
        return line.wall().plus(now.since(line));
    }

    /** How far the wall clock is ahead of the agreed time. */
    Duration lead(Moment now) {
        return Duration.between(at(now), now.wall());
    }

    /** How long this node has used the current time base, ignoring small differences between clocks. */
    Duration counted(Moment now) {
        return now.uptime().minus(countedSince);
    }

    /** Whether a time was ever agreed on. */
    boolean isKnown() {
        return isKnown;
    }

    /** Whether the time has been confirmed since the last step of the local wall clock. */
    boolean isConfirmed() {
        return isConfirmed;
    }

    private boolean isEven(Moment now) {
        return now.uptime().minus(evenSince).compareTo(EVEN) >= 0;
    }

    private static boolean isNear(Instant one, Instant other) {
        return !Skew.isTooFar(Duration.between(one, other));
    }
}
