package io.kadmos.dht.runtime;

import java.time.Duration;
import java.time.Instant;

/**
 * A node's single thread and its two clocks. Tasks run one at a time, and tasks submitted by the same thread run in
 * submission order. A task that throws aborts only its own operation, but an {@link InvariantError} stops the node.
 */
public interface EventLoop {

    /** Runs a task soon. Callable from any thread. */
    void execute(Runnable task);

    /** Runs a task after a delay, unless the timer is cancelled before. Called on the event loop. */
    Timer schedule(Duration delay, Runnable task);

    /**
     * Whether the caller runs on the event loop. The ports check this, because the core reaches the outside only
     * through them. A loop without a thread of its own runs on the thread of its caller.
     */
    default boolean isCurrentThread() {
        return true;
    }

    /** The wall clock, for versions and expiry. It may jump in either direction. Callable from any thread. */
    Instant wallTime();

    /** The monotonic clock, for timeouts: the time since some point before the start. Callable from any thread. */
    Duration uptime();

    /**
     * How much of a forward jump of the wall clock the machine has spent suspended, while the monotonic clock stood
     * still. Zero if that is unknown. Called on the event loop, once for each jump.
     */
    default Duration confirmSleep(Duration jump) {
        return Duration.ZERO;
    }

    /** A task that has not run yet. */
    @FunctionalInterface
    interface Timer {

        /** Drops the task. Has no effect after the task ran. */
        void cancel();
    }
}
