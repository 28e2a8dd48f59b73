package io.kadmos.service.limits;

import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.problem.Outcomes;

/** A limit on the memory held for clients. Reserve bytes before holding them. Thread-safe. */
public interface MemoryBudget {

    /** Reserves bytes, and returns whether they were available. */
    boolean tryReserve(int more);

    /** Releases reserved bytes. */
    void release(int fewer);

    /**
     * Reserves bytes.
     *
     * @throws io.kadmos.problem.Problem if the budget is exhausted
     */
    default void reserve(int more) {
        if (!tryReserve(more)) {
            throw Outcomes.notApplied(Reason.NO_MEMORY);
        }
    }

    /**
     * Reserves the bytes of a value until the result is closed.
     *
     * @throws Problem if the budget is exhausted
     */
    default <T> Reserved<T> hold(T value, int bytes) {
        reserve(bytes);
        return new Reserved<>(value, () -> release(bytes));
    }
}
