package io.kadmos.dht.membership.clock;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.Moment;

/**
 * The time of day by which a node decides what has expired (protocol.md G6). The clocks of more than half of all nodes
 * have agreed on it, its own included, and the uptime carries it on. A step of the own time of day does not move
 * it. After such a step the node has to hear from the others again, since it cannot tell whether its clock was set or
 * its uptime stood still. Pure.
 */
final class AgreedTime {

    /** A time of day that has stepped counts again when it has run evenly for so long: time to set it right. */
    static final Duration EVEN = Duration.ofHours(1);
    /** More other nodes than this do not count: a node of a large cluster may not know half of the others. */
    private static final int MOST_OTHERS = 15;
    /** The other node may write its answer at any moment of the round trip. */
    private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(2);

    /** What other nodes count on. */
    private final ClockOffsets others = new ClockOffsets(MAX_ROUND_TRIP);
    /** The agreed time at some moment; the time of day at that moment while no time is agreed on. */
    private Moment line;
    /** The uptime at which the node began to count on another time than before. */
    private Duration countedSince;
    private Moment seen;
    /** The uptime at the last step of the own time of day. */
    private Duration evenSince;
    private boolean isKnown;
    private boolean isConfirmed;

    AgreedTime(Moment start) {
        line = start;
        countedSince = start.uptime();
        seen = start;
        evenSince = start.uptime();
    }

    /**
     * Compares the two clocks of this node; it has to be called now and then, and before any question. Returns whether
     * the time of day has stepped since the last call.
     *
     * @param isAlone whether there is no other node that could be asked
     */
    boolean look(Moment now, boolean isAlone) {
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

    /** Another node told which time it counts on. If it was asked before the last step, that may be long ago. */
    void told(Id node, long millis, Duration roundTrip, Moment now) {
        if (now.uptime().minus(roundTrip).compareTo(evenSince) >= 0) {
            others.measured(node, millis, roundTrip, now.uptime());
        }
    }

    /**
     * Counts what was told. A time is agreed on when more than half of all nodes count on it, not of those that were
     * heard so far: two that start with one wrong time may hear each other first.
     *
     * @param otherNodes how many other nodes there are. If there is only one, this node follows it if its own time of
     *     day, which has stepped, agrees with it: the machine has slept
     */
    void decide(Moment now, int otherNodes) {
        int nodes = 1 + Math.min(otherNodes, MOST_OTHERS);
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

    /** What this node tells the others: its time of day if that runs evenly, else the time agreed on. */
    Moment own(Moment now) {
        return isEven(now) ? now : new Moment(now.uptime(), at(now));
    }

    /** The time agreed on, or the time of day while there is none. */
    Instant at(Moment now) {
        return line.wall().plus(now.since(line));
    }

    /** How far the time of day is ahead of the time agreed on. */
    Duration lead(Moment now) {
        return Duration.between(at(now), now.wall());
    }

    /** For how long the node has counted on this time, give or take what clocks differ by. */
    Duration counted(Moment now) {
        return now.uptime().minus(countedSince);
    }

    /** Whether a time was ever agreed on. */
    boolean isKnown() {
        return isKnown;
    }

    /** Whether the time was agreed on since the own time of day has stepped. */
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
