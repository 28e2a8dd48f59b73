package io.kadmos.dht.storage;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;

/** Mutant: an unreadable row loses its promise. */
final class CorruptWithoutPromiseMutant {

    private CorruptWithoutPromiseMutant() {}

    static Row corrupt(Slot slot, Key key, long ceiling) {
        return Row.corrupt(slot, key, 0);
    }
}
