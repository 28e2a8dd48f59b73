package io.kadmos.simulation;

/** Thrown to stop a scenario when a violation is found. */
final class FoundError extends AssertionError {

    FoundError(Findings findings) {
        super(String.join("\n", findings.all()));
    }
}
