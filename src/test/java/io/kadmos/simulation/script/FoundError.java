package io.kadmos.simulation.script;

import io.kadmos.simulation.runtime.Findings;

/** Thrown to stop a scenario when a violation is found. */
public final class FoundError extends AssertionError {

    public FoundError(Findings findings) {
        super(String.join("\n", findings.all()));
    }
}
