package io.kadmos.http.batch;

/** Receives every batch when it has ended. Called from any thread; must not block. */
@FunctionalInterface
public interface BatchListener {

    /**
     * Reports a finished batch.
     *
     * @param isComplete whether all results were sent
     * @param results the number of results written
     */
    void ended(boolean isComplete, int results);
}
