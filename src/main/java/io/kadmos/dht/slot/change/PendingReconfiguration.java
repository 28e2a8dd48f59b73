package io.kadmos.dht.slot.change;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

import io.kadmos.dht.record.Member;

/**
 * The members that a slot should have, as one of its present members sees it, and whose turn it is to propose them
 * (protocol.md C10). All present members wish for the same; the nearest one proposes first, each other one as many
 * ticks later as living members stand before it. After a failure the wish pauses, longer each time. Times are uptime.
 */
final class PendingReconfiguration {

    private static final int MAX_FAILURES = 4;

    private final Duration tick;
    private List<Member> next = List.of();
    private Duration since = Duration.ZERO;
    private int failures;
    private Duration pausesUntil = Duration.ZERO;

    /** A wish for no members yet. */
    PendingReconfiguration(Duration tick) {
        this.tick = tick;
    }

    /** Wishes for these members from now on. Returns whether it wished for others before. */
    boolean change(List<Member> members, Duration now) {
        if (next.equals(members)) {
            return false;
        }
        next = members;
        since = now;
        return true;
    }

    /**
     * Whether it is the turn of a member to propose.
     *
     * @param present the present members, the nearest first
     * @param patience how long the nearest one waits
     */
    boolean isTurnOf(Member member, List<Member> present, Predicate<Member> isSuspect, Duration patience,
            Duration now) {
        long before = present.stream().limit(Math.max(0, present.indexOf(member))).filter(isSuspect.negate()).count();
        Duration turn = since.plus(patience).plus(tick.multipliedBy(before));
        return now.compareTo(pausesUntil) >= 0 && now.compareTo(turn) >= 0;
    }

    /** The slot did not get the members that were proposed. */
    void failed(Duration now) {
        failures = Math.min(failures + 1, MAX_FAILURES);
        pausesUntil = now.plus(tick.multipliedBy(1L << failures));
    }
}
