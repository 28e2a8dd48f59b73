package io.kadmos.dht.register.transaction;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.coordinator.Observation;

/** Mutant: a collect passes the lock of a guarded transaction. */
final class CollectPassesMarkMutant {

    private static boolean hasCollected;

    private CollectPassesMarkMutant() {}

    static void read(TransactionRun.Reads reads, Key key, Consumer<Observation> seen) {
        hasCollected = true;
        reads.read(key, seen);
    }

    static boolean isGuarded(TransactionRecords.State.Open open) {
        return !hasCollected && open.isGuarded();
    }
}
