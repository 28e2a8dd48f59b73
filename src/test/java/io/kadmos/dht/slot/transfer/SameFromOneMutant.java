package io.kadmos.dht.slot.transfer;

import java.util.Map;

import io.kadmos.simulation.mutants.Private;

/** Mutant: a replica activates because it equals one sealed member, which may be itself. */
final class SameFromOneMutant {

    private SameFromOneMutant() {}

    static boolean areSealedWith(SourceFingerprints fingerprints, long fingerprint) {
        return ((Map<?, ?>) Private.get(fingerprints, "sealed")).containsValue(fingerprint);
    }
}
