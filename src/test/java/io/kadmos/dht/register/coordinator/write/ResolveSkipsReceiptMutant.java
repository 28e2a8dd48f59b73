package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.TrustedTime;

/** Mutant: a transaction evicts an idempotent write from the history without an idempotency record. */
final class ResolveSkipsReceiptMutant {

    private ResolveSkipsReceiptMutant() {}

    static boolean needsIdempotencyRecord(LockRound round, AppliedOp leaving, TrustedTime now) {
        return false;
    }
}
