package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.Ballot;

/** Mutant: a gateway that found no idempotency record does not check again in later rounds. */
final class IdempotencyRecordSoughtOnceMutant {

    private IdempotencyRecordSoughtOnceMutant() {}

    static boolean isSoughtIn(KnownIdempotencyRecords known, Ballot ballot) {
        return known.soughtIn() != null;
    }
}
