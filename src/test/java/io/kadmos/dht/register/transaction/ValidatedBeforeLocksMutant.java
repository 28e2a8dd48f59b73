package io.kadmos.dht.register.transaction;

import io.kadmos.dht.record.Version;

/** Mutant: a transaction reads its guard before it holds its locks. */
final class ValidatedBeforeLocksMutant {

    private ValidatedBeforeLocksMutant() {}

    static void lockAll(LockingAttempt attempt, Version open) {
        attempt.readGuard(() -> attempt.lockAll(open));
    }

    static void readGuard(LockingAttempt attempt, Runnable next) {
        next.run();
    }
}
