package io.kadmos.http.batch;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The limits of a batch.
 *
 * @param operations the maximum number of lines
 * @param bytes the maximum total size of the lines
 */
public record BatchLimits(int operations, long bytes) {

    /** The problem for a batch over a limit. {@code outcome} says which operations were not applied. */
    Problem exceeded(String outcome) {
        return new Problem(Kind.BATCH_TOO_LARGE, "a batch must have at most " + operations + " operations and " + bytes
                + " bytes; " + outcome).with("operations", operations).with("bytes", bytes);
    }
}
