package io.kadmos.dht.slot;

import io.kadmos.dht.record.Slot;
import io.kadmos.simulation.mutants.Private;

/** A mutant: every slow round starts a lookup of its slot. */
final class LookupsUnlimitedMutant {

    private LookupsUnlimitedMutant() {}

    static void lookUpMembers(SlotLocator locator, Slot slot) {
        Private.set(locator, "isBusy", false);
        locator.lookUpMembers(slot);
    }
}
