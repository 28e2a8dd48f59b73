package io.kadmos.http;

import io.kadmos.dht.register.NotApplied.Reason;

/** A limit on the memory held for clients. Reserve bytes before holding them. Thread-safe. */
public interface MemoryBudget {

    /** Reserves bytes, and returns whether they were available. */
    boolean tryReserve(int more);

    /** Releases reserved bytes. */
    void release(int fewer);

    /** Reserves bytes. @throws io.kadmos.http.problem.Problem if the budget is exhausted */
    default void reserve(int more) {
        if (!tryReserve(more)) {
            throw Outcomes.notApplied(Reason.NO_MEMORY);
        }
    }
}
