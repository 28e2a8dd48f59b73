package io.kadmos.service.limits;

import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Estimates the part of an operation's time that more work would not increase: slow syncs, slow reads, distance, or the
 * wait for a node that does not respond. Only {@link WorkWindow} uses it, under its lock.
 *
 * <p><b>Approach.</b> An operation that ran alone has waited for no other operation of this gateway. If the event loop
 * was mostly idle meanwhile, it has not waited for CPU time either, so its time is a fixed delay, whatever the cause.
 *
 * <p><b>Complications.</b> Under lasting load no operation runs alone, so an estimate could outlive its cause. It could
 * also contain the queue of another gateway. Gateways that depend on an estimate therefore measure again once a minute,
 * all at the same time by the wall clock, as BBR's flows do for their round-trip time.
 */
public final class FixedDelays {

    private static final long PROBE_INTERVAL_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final long MAX_PROBE_MILLIS = Duration.ofSeconds(2).toMillis();
    /** The other replicas work as much as this node, so a third of the time explains all of it. */
    private static final int BUSY_DIVISOR = 3;

    private final Supplier<Duration> distance;
    private final Supplier<Duration> busyTime;
    private final InstantSource clock;
    private final Map<Cost.Kind, Samples> samples = new EnumMap<>(Cost.Kind.class);
    private long probeStartMillis = Long.MIN_VALUE;

    /**
     * Starts without estimates. The arguments must not block.
     *
     * @param distance the round trip to a quorum without queues
     * @param busyTime the total time that the event loop has worked or waited for a core
     */
    public FixedDelays(Supplier<Duration> distance, Supplier<Duration> busyTime, InstantSource clock) {
        this.distance = distance;
        this.busyTime = busyTime;
        this.clock = clock;
    }

    /**
     * The times per round trip of the last two operations, which did not overlap. The shorter one counts, so that one
     * pause does not open the window.
     */
    private record Samples(long previousNanos, long latestNanos, int roundTrips, long endNanos) {

        static final Samples NONE = new Samples(0, 0, 1, 0);

        long estimateNanos(int rounds) {
            return rounds * Math.min(previousNanos, latestNanos);
        }
    }

    long busyNanos() {
        return busyTime.get().toNanos();
    }

    /** The time that an operation spends on the network, which is known without running it alone. */
    long networkNanos(Cost cost) {
        return cost.roundTrips() * distance.get().toNanos();
    }

    /**
     * The time that an operation takes alone while the nodes wait. Other kinds may have opened the window before its
     * own kind was measured twice. It then takes their longest time.
     */
    long aloneNanos(Cost cost) {
        Samples own = samples.getOrDefault(cost.kind(), Samples.NONE);
        return own.previousNanos > 0
                ? own.estimateNanos(cost.roundTrips())
                : samples.values().stream().mapToLong(each -> each.estimateNanos(each.roundTrips)).max().orElse(0);
    }

    /** Learns from an operation that ran alone. One that kept the event loop busy can only lower the estimate. */
    void recordAlone(Cost cost, long startNanos, long elapsedNanos, long busyNanos) {
        Samples known = samples.getOrDefault(cost.kind(), Samples.NONE);
        if (known.latestNanos > 0 && startNanos - known.endNanos < 0) {
            return;
        }
        long nanos = elapsedNanos / cost.roundTrips();
        if (busyNanos > elapsedNanos / BUSY_DIVISOR) {
            nanos = Math.min(nanos, known.estimateNanos(1));
        }
        samples.put(cost.kind(),
                new Samples(known.latestNanos, Math.max(1, nanos), cost.roundTrips(), startNanos + elapsedNanos));
    }

    /** Schedules a probe for the next full minute, unless one is running. */
    void scheduleProbe() {
        if (!isProbing()) {
            probeStartMillis = (Math.floorDiv(clock.millis(), PROBE_INTERVAL_MILLIS) + 1) * PROBE_INTERVAL_MILLIS;
        }
    }

    /** Whether operations must run alone now, so that they are measured. */
    boolean isProbing() {
        long nowMillis = clock.millis();
        return nowMillis >= probeStartMillis && nowMillis < probeStartMillis + MAX_PROBE_MILLIS;
    }
}
