package io.kadmos.dht.register.coordinator.round;

import java.util.function.Consumer;

/** One operation's claim on an {@link AsyncSemaphore}. The operation holds at most one permit. Event loop only. */
public final class Permit {

    private final AsyncSemaphore permits;
    private boolean isHeld;

    public Permit(AsyncSemaphore permits) {
        this.permits = permits;
    }

    /** Acquires the permit if that makes no other operation wait. Returns whether it is held. */
    public boolean holdIfSpare() {
        isHeld = isHeld || permits.tryAcquireSpare();
        return isHeld;
    }

    /** Runs a task as soon as it is held, or else {@code refused}; see {@link AsyncSemaphore#acquire}. */
    public void hold(Deadline deadline, Runnable task, Runnable refused) {
        if (isHeld) {
            task.run();
            return;
        }
        permits.acquire(deadline, () -> {
            isHeld = true;
            task.run();
        }, refused);
    }

    /** Releases the permit if it is held. */
    public void release() {
        if (isHeld) {
            isHeld = false;
            permits.release();
        }
    }

    /** Reports the result, then releases the permit, so the caller owns this value before the next is requested. */
    public <E> void end(Consumer<E> done, E ending) {
        try {
            done.accept(ending);
        } finally {
            release();
        }
    }
}
