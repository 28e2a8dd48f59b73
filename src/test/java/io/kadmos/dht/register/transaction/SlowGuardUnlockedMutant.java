package io.kadmos.dht.register.transaction;

import java.time.Duration;

/** Mutant: a slow transaction that readers have aborted does not lock its guard. */
final class SlowGuardUnlockedMutant {

    private SlowGuardUnlockedMutant() {}

    static void wasAbortedAfter(TransactionRun run, Duration lasted) {
        run.wasAbortedAfter(Duration.ZERO);
    }
}
