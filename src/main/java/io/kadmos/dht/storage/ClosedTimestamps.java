package io.kadmos.dht.storage;

import java.time.Duration;

import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Maintains this node's closed timestamp ({@link ClosedTimestamp}). Once a gateway has received all changes up to an
 * HLC timestamp, every later write must have a ballot near or above it, so that a subscriber can find the write by its
 * ballot (protocol.md R22). The next members of a slot inherit this obligation.
 *
 * <p>
 * A node cannot honour a closed timestamp that is ahead of its own clock, because it would have to reject all writes
 * until then. It records such a timestamp as broken, and subscribers that rely on it receive every row. Event loop
 * only.
 */
public final class ClosedTimestamps {

    private final NodeMetadata metadata;
    private final PromiseCeiling ceiling;
    private final HybridClock clock;
    private final EventLoop loop;
    private final Duration forgetAfter;
    /** All rows count as promised up to this timestamp, which covers earlier starts (protocol.md R3). */
    private final long beforeStart;
    private long kept;
    /** The uptime at which this node last learned of a broken closed timestamp, or started. */
    private Duration brokenAt;

    /**
     * The closed timestamps of a starting node. The node metadata must be loaded.
     *
     * @param forgetAfter the age from which gateways reject a resume position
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

    /** Raises the closed timestamp to a timestamp of this node's clock. Runs {@code durable} when it is durable. */
    public void keep(long reading, Runnable durable) {
        kept = Math.max(kept, reading);
        ceiling.cover(reading, durable);
    }

    /** What the next members of a slot inherit from this node. */
    public ClosedTimestamp handOver() {
        return new ClosedTimestamp(Math.max(kept, beforeStart), metadata.brokenClosedTimestamp());
    }

    /**
     * Inherits another node's closed timestamp, limited to this node's clock. A write that starts after {@code durable}
     * has run cannot become durable before the timestamp, because the disk writes in order.
     */
    public void inherit(ClosedTimestamp inherited, Runnable durable) {
        if (inherited.kept() > clock.latest()) {
            noteBroken(inherited.kept());
        }
        if (inherited.broken() > metadata.brokenClosedTimestamp()) {
            noteBroken(inherited.broken());
        }
        long reached = Math.min(inherited.kept(), clock.latest());
        if (reached > beforeStart) {
            keep(reached, durable);
        } else {
            durable.run();
        }
    }

    private void noteBroken(long closedTimestamp) {
        brokenAt = loop.uptime();
        if (closedTimestamp > metadata.brokenClosedTimestamp()) {
            metadata.rememberBrokenClosedTimestamp(closedTimestamp);
        }
    }

    /** The highest closed timestamp since the start. */
    public long kept() {
        return kept;
    }

    /** Whether a record must be rejected because gateways assume that they have already seen all writes of its age. */
    public boolean isTooLate(StoredRecord record) {
        return record.accepted().hlc() < kept - HybridClock.span(ChangePoint.LATENESS);
    }

    /**
     * Whether a row with a ballot before a timestamp may have been written after that timestamp was closed. Far below a
     * broken timestamp, this holds only while older resume positions are still valid: the broken timestamp may be years
     * ahead, with all later positions below it.
     */
    public boolean isBrokenAt(long reading) {
        long below = metadata.brokenClosedTimestamp() - reading;
        boolean isRecent = loop.uptime().minus(brokenAt).compareTo(forgetAfter) < 0;
        return reading > clock.latest() || (below >= 0 && (isRecent || below <= HybridClock.span(forgetAfter)));
    }
}
