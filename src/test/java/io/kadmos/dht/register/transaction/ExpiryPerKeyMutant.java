package io.kadmos.dht.register.transaction;

import io.kadmos.dht.record.TrustedTime;

/** Mutant: each key of a transaction expires by the time of its own round. */
final class ExpiryPerKeyMutant {

    private ExpiryPerKeyMutant() {}

    static boolean hasMixedExpiry(LockedKeys keys, TrustedTime now) {
        return false;
    }
}
