package io.kadmos.dht.storage;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Slot;

/** Mutant: an unreadable row is treated as if it never existed. */
final class CorruptionReadAsAbsentMutant {

    private CorruptionReadAsAbsentMutant() {}

    static Row corrupt(Slot slot, Key key, long ceiling) {
        return new Row(slot, key, null, Ballot.absentIn(0), ceiling);
    }
}
