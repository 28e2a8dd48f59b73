package io.kadmos.dht.storage;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;

/** Mutant: a digest still counts a corrupt row that was erased before a crash. */
final class SameWhileRecountingMutant {

    private SameWhileRecountingMutant() {}

    static void invalidate(SlotDigests digests, Slot slot, Key key) {
        // Only the recount corrects the digest.
    }
}
