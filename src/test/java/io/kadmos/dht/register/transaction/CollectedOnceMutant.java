package io.kadmos.dht.register.transaction;

import java.util.Map;

import io.kadmos.dht.id.Key;

/** Mutant: a transaction returns the values of its first collect. */
final class CollectedOnceMutant {

    private CollectedOnceMutant() {}

    static boolean isOneMoment(Collects collects, Map<Key, Collects.Stamp> previous, Map<Key, Collects.Stamp> stamps) {
        return true;
    }
}
