package io.kadmos.dht.register.coordinator.write;

import java.util.List;

import io.kadmos.dht.record.AppliedOp;

/** Mutant: a round stores idempotency records although its promises differ. */
final class StoredUnchosenMutant {

    private StoredUnchosenMutant() {}

    static List<AppliedOp> chosenEntries(Promises promises, int epoch) {
        return promises.newest(epoch).history(epoch).newest();
    }
}
