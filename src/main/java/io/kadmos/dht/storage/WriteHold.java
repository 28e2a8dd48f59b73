package io.kadmos.dht.storage;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.Callbacks;

/**
 * Delays the reports that batches are durable, while the nodes of a cluster take their snapshots (protocol.md K1). A
 * node reveals a change only after that report (protocol.md R5), so to every other node a hold looks like a slow sync.
 * Event loop only.
 */
public final class WriteHold {

    private static final long NONE = Long.MAX_VALUE;

    private final Queue<Runnable> delayed = new ArrayDeque<>();
    private long submitted;
    private long reported;
    /** The number of batches that were submitted before the current hold. */
    private long limit = NONE;

    /** Returns the callback for the disk. The caller must submit its batch at once. */
    Runnable pass(Runnable durable) {
        submitted++;
        return () -> {
            delayed.add(durable);
            report();
        };
    }

    /** Reports no batch that is submitted from now on, until {@link #end}. */
    public void begin() {
        limit = submitted;
    }

    /** Reports the delayed batches in their order. */
    public void end() {
        limit = NONE;
        report();
    }

    /** A callback may begin a new hold, so the limit is read before each one. */
    private void report() {
        Callbacks.runAll(this::nextDue);
    }

    private @Nullable Runnable nextDue() {
        if (reported >= limit || delayed.isEmpty()) {
            return null;
        }
        reported++;
        return delayed.remove();
    }
}
