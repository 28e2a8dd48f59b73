package io.kadmos.dht.register.coordinator.write;

import java.util.Collections;

import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Mutant: a group decides as if no promise had a record. */
final class GroupIgnoresRecordsMutant {

    private GroupIgnoresRecordsMutant() {}

    static Promises promises(GroupPhase.Tally<?> tally) {
        return new Promises(Collections.nCopies(tally.granted(), ReplicaValue.NOTHING), false);
    }
}
