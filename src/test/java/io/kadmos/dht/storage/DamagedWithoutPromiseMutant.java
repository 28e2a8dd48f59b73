package io.kadmos.dht.storage;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;

/** Mutant: an unreadable row loses its promise. */
final class DamagedWithoutPromiseMutant {

    private DamagedWithoutPromiseMutant() {}

    static Row damaged(Slot slot, Key key, long ceiling) {
        return Row.damaged(slot, key, 0);
    }
}
