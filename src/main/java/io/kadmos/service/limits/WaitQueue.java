package io.kadmos.service.limits;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets request threads wait for a resource in the order of their arrival. A burst waits as long as the queue makes
 * progress. All waiting threads give up when it stalls, so that a node that cannot work rejects requests quickly.
 * Thread-safe.
 */
final class WaitQueue {

    /** Shorter than the 30 s after which a connection without progress is closed, so that the client gets a 503. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private final int maxLength;
    private final long stallNanos;
    private final long maxWaitNanos;
    private final AtomicInteger length = new AtomicInteger();
    private final Semaphore front = new Semaphore(1, true);
    private volatile @Nullable Thread first;
    private volatile long progressNanos;

    /**
     * Creates an empty queue.
     *
     * @param stall the time without {@link #recordProgress} after which waiting threads give up
     */
    WaitQueue(int maxLength, Duration stall) {
        this(maxLength, stall, MAX_WAIT);
    }

    WaitQueue(int maxLength, Duration stall, Duration maxWait) {
        this.maxWaitNanos = maxWait.toNanos();
        this.maxLength = maxLength;
        this.stallNanos = stall.toNanos();
    }

    /**
     * Waits until all earlier threads have left the queue and {@code acquire} returns true. Returns false if the queue
     * is full or has stalled, after the longest wait, or if the thread is interrupted.
     */
    boolean await(BooleanSupplier acquire) {
        long deadlineNanos = System.nanoTime() + maxWaitNanos;
        try {
            int position = length.incrementAndGet();
            if (position == 1) {
                recordProgress();
            }
            return position <= maxLength && front.tryAcquire(maxWaitNanos, TimeUnit.NANOSECONDS)
                    && awaitAtFront(acquire, deadlineNanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            length.decrementAndGet();
        }
    }

    private boolean awaitAtFront(BooleanSupplier acquire, long deadlineNanos) {
        first = Thread.currentThread();
        try {
            while (!acquire.getAsBoolean()) {
                long nowNanos = System.nanoTime();
                long remaining = Math.min(deadlineNanos - nowNanos, progressNanos + stallNanos - nowNanos);
                if (remaining <= 0 || Thread.currentThread().isInterrupted()) {
                    return false;
                }
                LockSupport.parkNanos(this, remaining);
            }
            return true;
        } finally {
            first = null;
            front.release();
        }
    }

    /** Makes the first thread try again. Call it after some of the resource was released. */
    void signal() {
        LockSupport.unpark(first);
    }

    /** Restarts the time after which the queue counts as stalled. */
    void recordProgress() {
        progressNanos = System.nanoTime();
    }

    int length() {
        return length.get();
    }
}
