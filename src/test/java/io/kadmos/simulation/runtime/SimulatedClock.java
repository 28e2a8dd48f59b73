package io.kadmos.simulation.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The monotonic clock and the wall clock of one machine. Both drift slightly; the wall clock also has an offset, which
 * can step. A running node detects a step of more than {@link #NOTICED} and does not trust the new time. TTLs are
 * therefore checked against the range of the other offsets, and against the offsets with which nodes started.
 */
public final class SimulatedClock {

    /** The wall clock time at which every run begins. */
    public static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");

    /** A running node detects any step larger than this. */
    private static final Duration NOTICED = Duration.ofSeconds(10);

    private final Scheduler scheduler;
    private final double rate;
    private long offsetNanos;
    /** The offset without the steps that a running node detects. */
    private long trustedNanos;
    private long leastOffsetNanos;
    private long greatestOffsetNanos;
    private final List<Long> starts = new ArrayList<>();
    private final List<Long> jumps = new ArrayList<>();

    public SimulatedClock(Scheduler scheduler, double rate, Duration offset) {
        this.scheduler = scheduler;
        this.rate = rate;
        this.offsetNanos = offset.toNanos();
        this.trustedNanos = offsetNanos;
        this.leastOffsetNanos = offsetNanos;
        this.greatestOffsetNanos = offsetNanos;
    }

    /** Steps the wall clock in either direction. */
    public void step(Duration by) {
        offsetNanos += by.toNanos();
        if (by.abs().compareTo(NOTICED) > 0) {
            jumps.add(offsetNanos);
        } else {
            trust(trustedNanos + by.toNanos());
        }
    }

    /** Undoes all steps. */
    public void correct() {
        offsetNanos = 0;
        trust(0);
    }

    /** Records that a node starts; the current wall clock time is the only time that it knows. */
    public void started() {
        starts.add(offsetNanos);
    }

    /** The offsets with which nodes started. */
    public List<Long> starts() {
        return starts;
    }

    /** Whether a node started while the wall clock had approximately this offset. */
    public boolean hasStartedAt(long offset) {
        return starts.stream().anyMatch(each -> Math.abs(each - offset) <= 2 * NOTICED.toNanos());
    }

    /** Whether the wall clock ever had approximately this offset. */
    public boolean wasAt(long offset) {
        return hasStartedAt(offset)
                || jumps.stream().anyMatch(each -> Math.abs(each - offset) <= 2 * NOTICED.toNanos());
    }

    /** Whether the wall clock ever stepped so far that a running node no longer trusts it. */
    public boolean hasJumped() {
        return !jumps.isEmpty();
    }

    private void trust(long offset) {
        trustedNanos = offset;
        leastOffsetNanos = Math.min(leastOffsetNanos, offset);
        greatestOffsetNanos = Math.max(greatestOffsetNanos, offset);
    }

    public Instant wallTime() {
        return BEGINNING.plusNanos(elapsedNanos() + offsetNanos);
    }

    /** Time on this machine since the run began. */
    long elapsedNanos() {
        return (long) (scheduler.nowNanos() * rate);
    }

    /** The simulated time that passes while this clock advances by the given duration. */
    long worldNanos(Duration local) {
        return (long) Math.ceil(local.toNanos() / rate);
    }

    /** The furthest that the wall clock has been behind, including drift; negative. */
    public long leastErrorNanos() {
        return leastOffsetNanos + Math.min(0, elapsedNanos() - scheduler.nowNanos());
    }

    /** The furthest that the wall clock has been ahead, including drift. */
    public long greatestErrorNanos() {
        return greatestOffsetNanos + Math.max(0, elapsedNanos() - scheduler.nowNanos());
    }
}
