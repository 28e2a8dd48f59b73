package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Mutant: an early ACCEPT takes an empty row for an idempotency record. */
final class RecordContentIgnoredMutant {

    private RecordContentIgnoredMutant() {}

    static boolean isRecordOf(AppliedOp entry, ReplicaValue row, int epoch) {
        return row.header() != null && row.accepted(epoch).epoch() == epoch;
    }
}
