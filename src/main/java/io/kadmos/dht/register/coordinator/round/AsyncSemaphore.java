package io.kadmos.dht.register.coordinator.round;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import io.kadmos.dht.runtime.EventLoop;

/**
 * Limits the number of concurrent operations. Further operations wait in a queue until their deadlines. Its main
 * use is to limit the memory for values in flight to a gateway: each permit then represents a value of the maximum
 * size, and there are as many permits as fit in memory.
 *
 * <p>
 * The oldest operation starts first, unless it has spent half of its time in the queue; then the newest does. Otherwise
 * a lasting overload would start every operation just before its deadline, and none would succeed (protocol.md W10).
 * Event loop only.
 */
public final class AsyncSemaphore {

    /** Maximum queue length. A waiting operation holds no value. */
    public static final int MAX_WAITING = 4_096;

    private final int most;
    private final Deque<Waiting> line = new ArrayDeque<>();
    private int taken;
    private boolean isAdmitting;

    /** Creates the given number of permits, at least one. */
    public AsyncSemaphore(int most) {
        this.most = Math.max(1, most);
    }

    /** A queued operation. Its timer removes it from the queue at its deadline. */
    private static final class Waiting {

        private final Runnable task;
        private final Deadline deadline;
        private final Duration halfOfItsTime;
        private EventLoop.Timer waitLimit = () -> {};

        private Waiting(Runnable task, Deadline deadline) {
            this.task = task;
            this.deadline = deadline;
            this.halfOfItsTime = deadline.share(2);
        }

        private boolean isLate() {
            return deadline.remaining().compareTo(halfOfItsTime) < 0;
        }
    }

    /**
     * Acquires a permit and runs a task, immediately or when a permit is free. If the queue is full or the deadline
     * passes first, {@code refused} runs instead, and no permit is taken.
     */
    public void acquire(Deadline deadline, Runnable task, Runnable refused) {
        if (taken < most && line.isEmpty()) {
            taken++;
            task.run();
        } else if (line.size() >= MAX_WAITING) {
            refused.run();
        } else {
            Waiting waiting = new Waiting(task, deadline);
            waiting.waitLimit = deadline.whenPassed(() -> {
                line.remove(waiting);
                refused.run();
            });
            line.add(waiting);
            admit(); // a task that threw has left the queue stalled
        }
    }

    /**
     * Acquires a permit speculatively, unless more than half of the permits would then be taken. The rest is reserved
     * for operations that are sure to need one. Returns whether a permit was acquired.
     */
    boolean tryAcquireSpare() {
        if (taken >= most / 2 || !line.isEmpty()) {
            return false;
        }
        taken++;
        return true;
    }

    /**
     * Releases a permit, which the next queued operation takes immediately. Thousands of operations in a row may finish
     * as soon as they start, so they run in a loop instead of recursively.
     */
    public void release() {
        taken--;
        admit();
    }

    private void admit() {
        if (isAdmitting) {
            return;
        }
        isAdmitting = true;
        try {
            while (taken < most && !line.isEmpty()) {
                Waiting next = line.getFirst().isLate() ? line.removeLast() : line.removeFirst();
                taken++;
                next.waitLimit.cancel();
                next.task.run();
            }
        } finally {
            isAdmitting = false;
        }
    }
}
