package io.kadmos.dht.record;

/** Mutant: a value from before the policy is evicted. */
final class EvictionWithoutMarkMutant {

    private EvictionWithoutMarkMutant() {}

    static boolean isEvictable(Summary row) {
        return row.header().expiresAtMillis() != RecordHeader.NEVER;
    }
}
