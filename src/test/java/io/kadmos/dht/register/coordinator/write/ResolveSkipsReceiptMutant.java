package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.WriteHistory;

/** Mutant: a transaction evicts an idempotent write from the history without an idempotency record. */
final class ResolveSkipsReceiptMutant {

    private ResolveSkipsReceiptMutant() {}

    static AppliedOp unrecordedEviction(LockRound round, WriteHistory history, TrustedTime now) {
        return null;
    }
}
