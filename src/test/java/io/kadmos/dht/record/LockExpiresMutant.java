package io.kadmos.dht.record;

/** Mutant: a locked value expires, and its lock with it. */
final class LockExpiresMutant {

    private LockExpiresMutant() {}

    static boolean isExpiredAt(RecordHeader header, TrustedTime now) {
        return header.unlocked().isExpiredAt(now);
    }
}
