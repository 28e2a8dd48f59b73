package io.kadmos.simulation;

/** Thrown when a step that a scenario waited for did not happen, so that the remaining steps would prove nothing. */
final class DidNotHappenError extends AssertionError {

    DidNotHappenError(String step) {
        super(step);
    }
}
