package io.kadmos.http.tomcat;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which requests their clients may have abandoned because this process was frozen. After a thaw, the node finds
 * requests in its sockets and threads that have long succeeded through another node, and whose idempotency keys may
 * have expired. A proxy or a paused machine can hide that the client has gone, so only the clocks tell. A stopped
 * process sees a gap on both clocks, and a paused machine may see it only on the wall clock.
 *
 * <p>
 * A request counts as abandoned if it arrived before the end of the refusal that follows the latest pause. One thread
 * calls {@link #tick}, and any thread may ask.
 */
final class PauseDetector {

    static final Duration TICK = Duration.ofMillis(250);
    /** Far longer than a garbage collection, or than the wait for a CPU on an overloaded machine. */
    static final Duration LONG_PAUSE = Duration.ofSeconds(30);
    /** Longer than a request can wait in the {@link RequestGate}, before its arrival is noted. */
    static final Duration REFUSAL = Duration.ofSeconds(8);

    private static final Logger LOG = LoggerFactory.getLogger(PauseDetector.class);

    private final LongSupplier uptimeNanos;
    private final LongSupplier wallMillis;
    private volatile Reading last;

    /**
     * Both clocks at the latest tick.
     *
     * @param refusingTicks the rest of the refusal. It counts ticks, so that a further short freeze does not use it up
     * @param acceptsFromNanos requests that arrived earlier are abandoned
     */
    private record Reading(long nanos, long millis, long refusingTicks, long acceptsFromNanos) {}

    PauseDetector(LongSupplier uptimeNanos, LongSupplier wallMillis) {
        this.uptimeNanos = uptimeNanos;
        this.wallMillis = wallMillis;
        long now = uptimeNanos.getAsLong();
        this.last = new Reading(now, wallMillis.getAsLong(), 0, now);
    }

    void tick() {
        Reading before = last;
        long nanos = uptimeNanos.getAsLong();
        long millis = wallMillis.getAsLong();
        Duration gap = gap(before, nanos, millis);
        if (gap.compareTo(LONG_PAUSE) >= 0) {
            last = new Reading(nanos, millis, REFUSAL.dividedBy(TICK), nanos);
            LOG.warn("this node was paused for {} s, or its clock has jumped; it refuses writes for {} s",
                    gap.toSeconds(), REFUSAL.toSeconds());
        } else if (before.refusingTicks > 0) {
            last = new Reading(nanos, millis, before.refusingTicks - 1, nanos);
        } else {
            last = new Reading(nanos, millis, 0, before.acceptsFromNanos);
        }
    }

    /** Reads the clocks itself, because a request may run before the first tick after a pause. */
    boolean isAbandoned(long arrivalNanos) {
        Reading latest = last;
        return latest.refusingTicks > 0 || arrivalNanos - latest.acceptsFromNanos < 0
                || gap(latest, uptimeNanos.getAsLong(), wallMillis.getAsLong()).compareTo(LONG_PAUSE) >= 0;
    }

    private static Duration gap(Reading since, long nanos, long millis) {
        return Duration.ofMillis(Math.max(Duration.ofNanos(nanos - since.nanos).toMillis(), millis - since.millis));
    }
}
