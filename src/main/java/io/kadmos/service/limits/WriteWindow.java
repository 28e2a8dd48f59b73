package io.kadmos.service.limits;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.WriteOutcome;

/**
 * Limits the bytes of the writes that are in progress to what the cluster completes in a quarter of the request
 * deadline. Further writes wait, and their deadline starts only when they are admitted. Without this limit, concurrent
 * writes would slow each other down until all of them time out with an unknown outcome.
 *
 * <p>
 * The window starts small, because a new JVM is slow, and at most doubles in the time that one write takes. Small
 * writes bypass it. Thread-safe; blocks.
 */
public final class WriteWindow {

    static final int MIN_BYTES = 256 << 10;

    private static final int DEADLINE_DIVISOR = 4;
    /** Writes stop waiting if none has completed for this many deadlines, as happens without a quorum. */
    private static final int STALL_DEADLINES = 3;

    private final long targetNanos;
    private final LongSupplier nanoTime;
    private final WaitQueue queue;
    private long limit = MIN_BYTES;
    private long inProgress;

    public WriteWindow(Duration deadline) {
        this(deadline, System::nanoTime);
    }

    WriteWindow(Duration deadline, LongSupplier nanoTime) {
        this.targetNanos = deadline.toNanos() / DEADLINE_DIVISOR;
        this.nanoTime = nanoTime;
        // The memory budget limits the length, because each waiting write holds its value.
        this.queue = new WaitQueue(Integer.MAX_VALUE, deadline.multipliedBy(STALL_DEADLINES));
    }

    /** Runs a write once it fits into the window, or returns {@link NotApplied} if it waits too long. */
    public WriteOutcome run(int bytes, Supplier<WriteOutcome> write) {
        if (bytes <= Admission.SMALL_BYTES) {
            return write.get();
        }
        if (!queue.await(() -> tryEnter(bytes))) {
            return new NotApplied(NotApplied.Reason.OVERLOADED);
        }
        long load = inProgress();
        long startNanos = nanoTime.getAsLong();
        try {
            WriteOutcome outcome = write.get();
            if (!(outcome instanceof NotApplied || outcome instanceof OutcomeUnknown)) {
                queue.recordProgress();
            }
            return outcome;
        } finally {
            leave(bytes, load, nanoTime.getAsLong() - startNanos);
            queue.signal();
        }
    }

    /** The number of writes that wait to be admitted. */
    public int waiting() {
        return queue.length();
    }

    synchronized long limit() {
        return limit;
    }

    private synchronized long inProgress() {
        return inProgress;
    }

    private synchronized boolean tryEnter(int bytes) {
        boolean fits = inProgress == 0 || inProgress + bytes <= limit;
        if (fits) {
            inProgress += bytes;
        }
        return fits;
    }

    /** The cluster completed {@code load} bytes in the elapsed time, which gives its rate (Little's law). */
    private synchronized void leave(int bytes, long load, long elapsedNanos) {
        inProgress -= bytes;
        long sustainable = (long) ((double) load * targetNanos / Math.max(1, elapsedNanos));
        limit = elapsedNanos > targetNanos
                ? Math.clamp(sustainable, MIN_BYTES, limit)
                : Math.clamp(sustainable, limit, limit + bytes);
    }
}
