package io.kadmos.dht.register.transaction;

import java.util.Optional;

/** Mutant: a retry whose lease has ended ignores the stored result. */
final class LostLeaseIgnoresResultMutant {

    private LostLeaseIgnoresResultMutant() {}

    static Optional<TransactionOutcome> earlierOutcome(LockedKeys keys) {
        return keys.earlierOutcome().filter(_ -> keys.failedComparisons().isEmpty());
    }
}
