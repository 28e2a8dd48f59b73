package io.kadmos.dht.register.coordinator.write;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.WriteHistory;

/** Mutant: a transaction evicts a keyed write from the history without an idempotency record. */
final class ResolveSkipsReceiptMutant {

    private ResolveSkipsReceiptMutant() {}

    static @Nullable AppliedOp unrecordedEviction(TakeTransactionLock operation, WriteHistory history,
            TrustedTime now) {
        return null;
    }
}
