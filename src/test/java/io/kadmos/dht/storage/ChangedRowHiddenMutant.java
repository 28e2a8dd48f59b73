package io.kadmos.dht.storage;

import io.kadmos.dht.id.Key;

/** Mutant: a replica hides an index entry although its row has changed since the entry was read. */
final class ChangedRowHiddenMutant {

    private ChangedRowHiddenMutant() {}

    static boolean hasWritten(KeyIndex index, Key key) {
        return !index.isComplete() && index.hasWritten(key);
    }
}
