package io.kadmos.service.store;

import java.time.Duration;

/** Receives every operation on a key when it has an outcome. Called from any thread; must not block. */
@FunctionalInterface
public interface OperationListener {

    /**
     * An operation ended.
     *
     * @param operation a word of a fixed set: {@code get}, {@code put}, {@code list} …
     * @param outcome a word of a fixed set, see {@code Outcomes}
     */
    void ended(String operation, String outcome, Duration elapsed);
}
