package io.kadmos.dht.storage;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;

/** Mutant: a blind write leaves a cached row as it is. */
final class BlindWriteSkipsCacheMutant {

    private BlindWriteSkipsCacheMutant() {}

    static @Nullable Row cached(RowLoader loader, Key key) {
        return null;
    }
}
