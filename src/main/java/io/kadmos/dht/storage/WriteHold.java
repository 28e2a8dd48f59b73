package io.kadmos.dht.storage;

import java.util.ArrayDeque;
import java.util.Queue;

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

    /** Runs every callback even if one throws: a bug in one operation must not leave the others waiting. */
    private void report() {
        RuntimeException bug = null;
        while (reported < limit && !delayed.isEmpty()) {
            reported++;
            try {
                delayed.remove().run();
            } catch (RuntimeException e) {
                if (bug == null) {
                    bug = e;
                } else {
                    bug.addSuppressed(e);
                }
            }
        }
        if (bug != null) {
            throw bug;
        }
    }
}
