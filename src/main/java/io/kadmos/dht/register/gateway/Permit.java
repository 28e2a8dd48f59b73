package io.kadmos.dht.register.gateway;

import java.util.function.Consumer;

/** One of {@link AsyncSemaphore}, for one operation, which holds it at most once. Event loop only. */
final class Permit {

    private final AsyncSemaphore permits;
    private boolean isHeld;

    Permit(AsyncSemaphore permits) {
        this.permits = permits;
    }

    /** Takes it if that keeps no other operation waiting. Returns whether it is held. */
    boolean holdIfSpare() {
        isHeld = isHeld || permits.tryAcquireSpare();
        return isHeld;
    }

    /** Runs a task as soon as it is held, or else {@code refused}; see {@link AsyncSemaphore#acquire}. */
    void hold(Deadline deadline, Runnable task, Runnable refused) {
        if (isHeld) {
            task.run();
            return;
        }
        permits.acquire(deadline, () -> {
            isHeld = true;
            task.run();
        }, refused);
    }

    /** Gives it back if it is held. */
    void release() {
        if (isHeld) {
            isHeld = false;
            permits.release();
        }
    }

    /** Tells an ending, then gives it back: the caller takes over a value before another one is asked for. */
    <E> void end(Consumer<E> done, E ending) {
        try {
            done.accept(ending);
        } finally {
            release();
        }
    }
}
