package io.kadmos.dht.register.gateway;

import java.util.ArrayDeque;
import java.util.Queue;

import io.kadmos.dht.runtime.EventLoop;

/**
 * Bounds how many operations do something at a time. The others wait in a line, first come, first served, until their
 * deadlines. Above all this bounds the memory for values that are on their way to a gateway: a permit then stands for
 * the largest value, and there are as many as the memory holds. Event loop only.
 */
final class AsyncSemaphore {

    /** The bound of the line; a waiting operation holds no value. */
    static final int MAX_WAITING = 4_096;

    private final int most;
    private final Queue<Waiting> line = new ArrayDeque<>();
    private int taken;
    private boolean isAdmitting;

    /** So many permits, at least one. */
    AsyncSemaphore(int most) {
        this.most = Math.max(1, most);
    }

    /** An operation that waits in the line. Its timer takes it out of the line at its deadline. */
    private static final class Waiting {

        private final Runnable task;
        private EventLoop.Timer patience = () -> {};

        private Waiting(Runnable task) {
            this.task = task;
        }
    }

    /**
     * Acquires a permit and runs a task, at once or when a permit is free. If the line is full, or the deadline passes
     * before, {@code refused} runs instead, and no permit is taken.
     */
    void acquire(Deadline deadline, Runnable task, Runnable refused) {
        if (taken < most && line.isEmpty()) {
            taken++;
            task.run();
        } else if (line.size() >= MAX_WAITING) {
            refused.run();
        } else {
            Waiting waiting = new Waiting(task);
            waiting.patience = deadline.whenPassed(() -> {
                line.remove(waiting);
                refused.run();
            });
            line.add(waiting);
            admit(); // a task that threw has left the line standing
        }
    }

    /**
     * Acquires a permit that may turn out needless, unless more than half would be taken then: the rest is for those
     * who know that they need one. Returns whether it did.
     */
    boolean tryAcquireSpare() {
        if (taken >= most / 2 || !line.isEmpty()) {
            return false;
        }
        taken++;
        return true;
    }

    /**
     * Gives a permit back; the next in line takes it at once. Thousands in a row may end as soon as they begin, so they
     * run in a loop, and not each on the stack of the one before.
     */
    void release() {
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
                Waiting next = line.remove();
                taken++;
                next.patience.cancel();
                next.task.run();
            }
        } finally {
            isAdmitting = false;
        }
    }
}
