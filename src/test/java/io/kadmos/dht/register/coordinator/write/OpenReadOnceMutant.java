package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.Ballot;

/** Mutant: a gateway that found the upload record open does not check again in later rounds. */
final class OpenReadOnceMutant {

    private OpenReadOnceMutant() {}

    static boolean isSameRound(Ballot checkedAt, Ballot ballot) {
        return checkedAt != null;
    }
}
