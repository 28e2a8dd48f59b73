package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Mutant: an early ACCEPT relies on an idempotency record of an older epoch. */
final class RecordEpochIgnoredMutant {

    private RecordEpochIgnoredMutant() {}

    static boolean isRecordOf(AppliedOp entry, ReplicaValue row, int epoch) {
        return NearRecords.isRecordOf(entry, row, row.accepted(epoch).epoch());
    }
}
