package io.kadmos.dht.register.coordinator.listing;

import io.kadmos.dht.record.Summary;

/** Mutant: a listing returns the body of a record that all members hold, although a transaction has locked it. */
final class BodyUnderLockMutant {

    private BodyUnderLockMutant() {}

    static boolean isUnlocked(Summary summary) {
        return true;
    }
}
