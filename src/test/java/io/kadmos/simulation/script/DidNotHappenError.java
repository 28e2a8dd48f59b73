package io.kadmos.simulation.script;

/** Thrown when a step that a scenario waited for did not happen, so that the remaining steps would prove nothing. */
public final class DidNotHappenError extends AssertionError {

    public DidNotHappenError(String step) {
        super(step);
    }
}
