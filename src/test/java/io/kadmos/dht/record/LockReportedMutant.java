package io.kadmos.dht.record;

/** Mutant: a subscriber is told the locked record instead of the state under the lock. */
final class LockReportedMutant {

    private LockReportedMutant() {}

    static Summary unlocked(Summary summary) {
        return summary;
    }
}
