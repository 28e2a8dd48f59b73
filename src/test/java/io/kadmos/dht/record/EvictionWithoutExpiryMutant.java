package io.kadmos.dht.record;

/** Mutant: a value without an expiry is evicted. */
final class EvictionWithoutExpiryMutant {

    private EvictionWithoutExpiryMutant() {}

    static boolean isEvictable(Summary row) {
        return Marks.parse(row.contentType()).isCacheEntry();
    }
}
