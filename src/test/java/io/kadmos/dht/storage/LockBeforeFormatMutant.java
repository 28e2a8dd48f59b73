package io.kadmos.dht.storage;

import io.kadmos.dht.record.Feature;

/** Mutant: a replica stores a lock in a directory that older versions can open. */
final class LockBeforeFormatMutant {

    private LockBeforeFormatMutant() {}

    static void requirePermanent(NodeMetadata metadata, Feature feature) {
        // The format changes only when the gate opens.
    }
}
