package io.kadmos.dht.register.gateway;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.TrustedTime;

/** A mutant: a gateway has the record forget a keyed write without a receipt. */
final class ReceiptSkippedMutant {

    private ReceiptSkippedMutant() {}

    static boolean needsReceipt(Write operation, AppliedOp leaving, TrustedTime now) {
        return false;
    }
}
