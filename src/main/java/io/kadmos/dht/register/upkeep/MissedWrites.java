package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Tracks which members may have writes from while this node was down, frozen or cut off (protocol.md R16). It only
 * observes {@link Repair}, and sends nothing. Event loop only.
 */
final class MissedWrites {

    /** A frozen node suspects nobody, so it has to notice that its own timers are late. */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(5);
    /** After this time, no write from before a contact counts as recent, even if the clocks differ a little. */
    private static final Duration AGEING = SlotPull.YOUTH.multipliedBy(2);

    private final EventLoop loop;
    private final Supplier<Set<Member>> neighbours;
    /** Never iterated. */
    private final Map<Member, Outage> outages = new HashMap<>();
    /** By the wall clock, because the monotonic clock may stop while a machine is suspended. */
    private Instant lastCheck = Instant.EPOCH;

    /** One loss of contact with one member. */
    private static final class Outage {

        /** The uptime at which the first comparison after it ended. */
        private @Nullable Duration endedBy;
    }

    /** One comparison of all slots that this node shares with a member. */
    final class Comparison {

        private final Member member;
        private final Duration began = loop.uptime();
        /** A comparison proves nothing about an outage that began after it. */
        private final @Nullable Outage outage;
        private boolean hasFailed;
        private boolean hasSkippedRecent;

        private Comparison(Member member) {
            this.member = member;
            this.outage = outages.get(member);
        }

        Member member() {
            return member;
        }

        void pulled(SlotPull.Result result) {
            hasFailed |= result == SlotPull.Result.FAILED;
            hasSkippedRecent |= result == SlotPull.Result.SKIPPED_RECENT;
        }

        /**
         * Ends the comparison, and forgets the member's outage if no write can still be missing. Recent records count
         * only until they must be newer than the outage. A busy key always has one.
         */
        void end() {
            if (outage == null || hasFailed) {
                return;
            }
            if (!hasSkippedRecent || (outage.endedBy != null && began.minus(outage.endedBy).compareTo(AGEING) >= 0)) {
                outages.remove(member, outage);
            } else if (outage.endedBy == null) {
                outage.endedBy = loop.uptime();
            }
        }
    }

    MissedWrites(EventLoop loop, Supplier<Set<Member>> neighbours) {
        this.loop = loop;
        this.neighbours = neighbours;
    }

    /**
     * Records a loss of contact with every neighbour if this node was paused since the last check. The time before the
     * first check counts as a pause.
     */
    void checkForPause() {
        if (wasPaused()) {
            neighbours.get().forEach(this::lostContact);
        }
        lastCheck = loop.wallTime();
    }

    void lostContact(Member member) {
        outages.put(member, new Outage());
    }

    Comparison beginComparison(Member member) {
        return new Comparison(member);
    }

    boolean mayExist() {
        return (wasPaused() || !outages.isEmpty())
                && neighbours.get().stream().anyMatch(member -> wasPaused() || outages.containsKey(member));
    }

    private boolean wasPaused() {
        return Duration.between(lastCheck, loop.wallTime()).compareTo(LONG_PAUSE) >= 0;
    }
}
