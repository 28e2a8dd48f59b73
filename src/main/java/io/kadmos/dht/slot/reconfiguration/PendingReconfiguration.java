package io.kadmos.dht.slot.reconfiguration;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

import io.kadmos.dht.record.Member;

/**
 * The members that a slot should have, as one current member sees it, and whose turn it is to propose them
 * (protocol.md C10). All current members want the same result. The nearest one proposes first, and each other one waits
 * one more tick for every live member ahead of it. Failures cause an increasing backoff. Times are uptime.
 */
final class PendingReconfiguration {

    private static final int MAX_FAILURES = 4;

    private final Duration tick;
    private List<Member> next = List.of();
    private Duration since = Duration.ZERO;
    private int failures;
    private Duration pausesUntil = Duration.ZERO;

    /** No members are desired yet. */
    PendingReconfiguration(Duration tick) {
        this.tick = tick;
    }

    /** Sets the desired members. Returns whether they have changed. */
    boolean change(List<Member> members, Duration now) {
        if (next.equals(members)) {
            return false;
        }
        next = members;
        since = now;
        return true;
    }

    /**
     * Whether it is a member's turn to propose.
     *
     * @param present the current members, nearest first
     * @param delay how long the nearest member waits
     */
    boolean isTurnOf(Member member, List<Member> present, Predicate<Member> isSuspect, Duration delay,
            Duration now) {
        long before = present.stream().limit(Math.max(0, present.indexOf(member))).filter(isSuspect.negate()).count();
        Duration turn = since.plus(delay).plus(tick.multipliedBy(before));
        return now.compareTo(pausesUntil) >= 0 && now.compareTo(turn) >= 0;
    }

    /** Records that the slot did not get the proposed members. */
    void failed(Duration now) {
        failures = Math.min(failures + 1, MAX_FAILURES);
        pausesUntil = now.plus(tick.multipliedBy(1L << failures));
    }
}
