package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.TransactionLock;

/** Mutant: a slow gateway removes the lock of a later transaction. */
final class AnyLockResolvedMutant {

    private AnyLockResolvedMutant() {}

    static boolean isOwn(ReleaseTransactionLock operation, TransactionLock lock) {
        return lock != null;
    }
}
