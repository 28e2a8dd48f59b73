package io.kadmos.service.store;

import java.time.Duration;
import java.util.function.Supplier;

import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Retries operations after transient failures, so that a reconfiguration, a restart or a full queue does not fail a
 * whole export or import. Thread-safe; sleeps between attempts.
 *
 * @param timeout how long one operation is retried
 */
public record RetryPolicy(Duration timeout) {

    private static final Duration PAUSE = Duration.ofMillis(250);

    /**
     * Returns the first successful result.
     *
     * @throws Problem if the failure is permanent or the timeout has passed
     */
    public <T> T retry(Supplier<T> attempt) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return attempt.get();
            } catch (Problem problem) {
                if (!isTransient(problem) || System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw problem;
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    /** A write with an unknown outcome may be repeated: its operation id stays the same. */
    private static boolean isTransient(Problem problem) {
        return (problem.kind() == Kind.NOT_APPLIED && !LargeValues.isMissingChunk(problem)
                && !Outcomes.isCorruption(problem) && !Outcomes.isAfterPause(problem))
                || problem.kind() == Kind.OUTCOME_UNKNOWN;
    }
}
