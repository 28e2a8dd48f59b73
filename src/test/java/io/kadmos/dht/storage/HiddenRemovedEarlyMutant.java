package io.kadmos.dht.storage;

/** Mutant: a replica removes a hidden index entry that subscribers may still need. */
final class HiddenRemovedEarlyMutant {

    private HiddenRemovedEarlyMutant() {}

    static boolean isRemovable(IndexedTombstones index, TombstoneEntry tombstone) {
        return tombstone.isHidden();
    }
}
