package io.kadmos.dht.register.transaction;

/** Mutant: a read passes the lock of a guarded transaction. */
final class ReadPassesMarkMutant {

    private ReadPassesMarkMutant() {}

    static boolean isGuarded(TransactionRecords.State.Open open) {
        return false;
    }
}
