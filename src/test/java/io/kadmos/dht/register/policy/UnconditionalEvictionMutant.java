package io.kadmos.dht.register.policy;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;

/** Mutant: an eviction deletes whatever version the key has. */
final class UnconditionalEvictionMutant {

    private UnconditionalEvictionMutant() {}

    static Conditions unchanged(Version version) {
        return Conditions.NONE;
    }
}
