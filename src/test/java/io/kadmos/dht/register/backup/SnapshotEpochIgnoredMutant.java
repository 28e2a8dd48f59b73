package io.kadmos.dht.register.backup;

import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Slot;

/** Mutant: a member's snapshot counts although it did not serve the slot in that epoch. */
final class SnapshotEpochIgnoredMutant {

    private SnapshotEpochIgnoredMutant() {}

    static boolean covers(NodeSnapshot snapshot, Slot slot, Configuration configuration) {
        return true;
    }
}
