package io.kadmos.dht.storage;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;

import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Lets a node keep promises in memory only (protocol.md R3). The node promises and accepts nothing above a durable
 * timestamp T. Ballots are ordered by time, so one small write every few seconds is enough, which saves an fsync in the
 * first phase of every write. After a restart, every register of every epoch counts as promised up to the stored T.
 *
 * <p>
 * A request with a timestamp above T waits until a higher T is durable. The limit on concurrent requests also limits
 * the number of waiting ones. Event loop only.
 */
public final class PromiseCeiling {

    /** How far ahead of the current time T is set, so that it is rarely written. */
    static final Duration LEAD = Duration.ofSeconds(4);

    private final NodeMetadata metadata;
    private final EventLoop loop;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long durable;
    private boolean rising;

    private record Waiting(long hlc, Runnable action) {}

    /** A ceiling that starts at the stored value. The node metadata must be loaded. */
    public PromiseCeiling(NodeMetadata metadata, EventLoop loop) {
        this.metadata = metadata;
        this.loop = loop;
        this.durable = metadata.promiseCeiling();
    }

    /** Runs an action once the durable ceiling covers a timestamp, which is nearly always immediately. */
    public void cover(long hlc, Runnable action) {
        if (hlc <= durable) {
            action.run();
        } else {
            waiting.add(new Waiting(hlc, action));
        }
        if (hlc > durable - HybridClock.span(LEAD) / 2 && !rising) {
            rise(hlc + HybridClock.span(LEAD));
        }
    }

    /** The durable ceiling, as an HLC timestamp. */
    public long durable() {
        return durable;
    }

    private void rise(long hlc) {
        rising = true;
        metadata.rememberPromiseCeiling(hlc, () -> {
            rising = false;
            durable = hlc;
            release();
        });
    }

    private void release() {
        for (Iterator<Waiting> i = waiting.iterator(); i.hasNext();) {
            Waiting next = i.next();
            if (next.hlc <= durable) {
                i.remove();
                loop.execute(next.action);
            }
        }
        waiting.stream().mapToLong(Waiting::hlc).max().ifPresent(greatest -> {
            if (!rising) {
                rise(greatest + HybridClock.span(LEAD));
            }
        });
    }
}
