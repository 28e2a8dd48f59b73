package io.kadmos.http.batch;

import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * The bounds of a batch.
 *
 * @param operations the most lines
 * @param bytes the most bytes of all lines together
 */
public record BatchLimits(int operations, long bytes) {

    /** The problem of a batch above a bound; {@code outcome} says what became of it. */
    Problem exceeded(String outcome) {
        return new Problem(Kind.BATCH_TOO_LARGE, "a batch must have at most " + operations + " operations and " + bytes
                + " bytes; " + outcome).with("operations", operations).with("bytes", bytes);
    }
}
