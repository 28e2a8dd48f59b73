package io.kadmos.dht.storage;

import java.time.Duration;

import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Cutoff;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Keeps the {@link Cutoff} of this node: once gateways were told that they have heard all up to a clock reading, a
 * later write has a ballot near or above it, so that a follower finds it by its ballot (protocol.md R22). That binds
 * whoever takes a slot over. A node cannot keep a cutoff that its clock does not reach, or it would refuse all writes
 * until that time has come. It notes the cutoff as broken, and followers that rely on it are shown every row. Event
 * loop only.
 */
public final class ClosedTimestamps {

    private final NodeMetadata metadata;
    private final PromiseCeiling ceiling;
    private final HybridClock clock;
    private final EventLoop loop;
    private final Duration forgetAfter;
    /** All rows count as promised up to this reading, which covers the cutoffs of earlier starts (protocol.md R3). */
    private final long beforeStart;
    private long kept;
    /** The uptime at which this node last learned that a cutoff is broken; a start counts as that. */
    private Duration brokenAt;

    /**
     * The cutoffs of a node that starts. The facts must be loaded.
     *
     * @param forgetAfter the age from which gateways refuse a position
     */
    public ClosedTimestamps(NodeMetadata metadata, PromiseCeiling ceiling, HybridClock clock, EventLoop loop,
            Duration forgetAfter) {
        this.metadata = metadata;
        this.ceiling = ceiling;
        this.clock = clock;
        this.loop = loop;
        this.forgetAfter = forgetAfter;
        this.beforeStart = ceiling.durable();
        this.brokenAt = loop.uptime();
    }

    /** Raises the cutoff to a reading of this node's clock at once. Runs {@code durable} when it outlasts a crash. */
    public void keep(long reading, Runnable durable) {
        kept = Math.max(kept, reading);
        ceiling.cover(reading, durable);
    }

    /** What the next members of a slot inherit from this node. */
    public Cutoff handOver() {
        return new Cutoff(Math.max(kept, beforeStart), metadata.brokenCutoff());
    }

    /**
     * Inherits the cutoff of another node, but no reading beyond the own clock. What is written after {@code durable}
     * has run is durable no sooner than the cutoff, since the disk writes in order.
     */
    public void takeOver(Cutoff inherited, Runnable durable) {
        if (inherited.kept() > clock.latest()) {
            noteBroken(inherited.kept());
        }
        if (inherited.broken() > metadata.brokenCutoff()) {
            noteBroken(inherited.broken());
        }
        long reached = Math.min(inherited.kept(), clock.latest());
        if (reached > beforeStart) {
            keep(reached, durable);
        } else {
            durable.run();
        }
    }

    private void noteBroken(long cutoff) {
        brokenAt = loop.uptime();
        if (cutoff > metadata.brokenCutoff()) {
            metadata.rememberBrokenCutoff(cutoff);
        }
    }

    /** The greatest cutoff since the start. */
    public long kept() {
        return kept;
    }

    /** Whether a record comes too late to be accepted: gateways would believe that they had heard of it. */
    public boolean isTooLate(StoredRecord record) {
        return record.accepted().hlc() < kept - HybridClock.span(ChangePoint.LATENESS);
    }

    /**
     * Whether a row whose ballot lies before a reading may have been written after a gateway was told that reading. Far
     * below a broken cutoff that is believed only while positions of before are young: the cutoff may lie years ahead,
     * and all later positions below it.
     */
    public boolean isBrokenAt(long reading) {
        long below = metadata.brokenCutoff() - reading;
        boolean isRecent = loop.uptime().minus(brokenAt).compareTo(forgetAfter) < 0;
        return reading > clock.latest() || (below >= 0 && (isRecent || below <= HybridClock.span(forgetAfter)));
    }
}
