package io.kadmos.simulation.script;

import io.kadmos.simulation.runtime.Findings;

/** Thrown to stop a scenario when a violation is found. */
final class FoundError extends AssertionError {

    FoundError(Findings findings) {
        super(String.join("\n", findings.all()));
    }
}
