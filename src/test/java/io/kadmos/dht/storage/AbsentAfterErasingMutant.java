package io.kadmos.dht.storage;

import io.kadmos.dht.record.Slot;

/** Mutant: a replica that has dropped tombstones claims that a key was not written. */
final class AbsentAfterErasingMutant {

    private AbsentAfterErasingMutant() {}

    static void erased(CompleteSlots complete, Slot slot) {
        // The slot stays complete.
    }
}
