package io.kadmos.dht.register.gateway;

import io.kadmos.dht.record.Ballot;

/** A mutant: a gateway that found no receipt does not look again in later rounds. */
final class ReceiptSoughtOnceMutant {

    private ReceiptSoughtOnceMutant() {}

    static boolean isSoughtIn(KnownIdempotencyRecords known, Ballot ballot) {
        return known.soughtIn() != null;
    }
}
