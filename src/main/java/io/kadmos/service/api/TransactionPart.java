package io.kadmos.service.api;

import java.io.IOException;

import io.kadmos.problem.Problem;

/**
 * The place of a comparison or an operation in a transaction, by which an error names it.
 *
 * @param list "if", "then" or "else"
 */
public record TransactionPart(String list, int index) {

    public static TransactionPart ofStep(boolean isThen, int index) {
        return new TransactionPart(isThen ? "then" : "else", index);
    }

    /**
     * Runs a check of this part.
     *
     * @throws Problem that names the part
     */
    public <T> T check(Check<T> check) throws IOException {
        try {
            return check.run();
        } catch (Problem problem) {
            throw blame(problem);
        }
    }

    /** The same problem, naming this part. */
    public Problem blame(Problem problem) {
        String name = list + "[" + index + "]";
        return problem.withDetail(name + ": " + problem.getMessage()).with("operation", name);
    }

    /** A check that may fail with a problem. */
    @FunctionalInterface
    public interface Check<T> {
        T run() throws IOException;
    }
}
