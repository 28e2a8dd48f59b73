package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.TrustedTime;

/** Mutant: a gateway drops an idempotent write from the write history without writing an idempotency record. */
final class IdempotencyRecordSkippedMutant {

    private IdempotencyRecordSkippedMutant() {}

    static boolean needsIdempotencyRecord(Write operation, AppliedOp leaving, TrustedTime now) {
        return false;
    }
}
