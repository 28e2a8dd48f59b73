package io.kadmos.http;

import io.kadmos.dht.register.NotApplied.Reason;

/** Memory for bytes of clients: what holds some takes room for it first. Callable from any thread. */
public interface MemoryBudget {

    /** Takes room for so many bytes if there is some. Returns whether there was. */
    boolean tryReserve(int more);

    /** Gives back room that was taken. */
    void release(int fewer);

    /**
     * Takes room for so many bytes.
     *
     * @throws io.kadmos.http.problem.Problem if there is none
     */
    default void reserve(int more) {
        if (!tryReserve(more)) {
            throw Outcomes.notApplied(Reason.NO_MEMORY);
        }
    }
}
