package io.kadmos.dht.storage;

/** Mutant: a corrupt value is repaired only by a quorum of other members. */
final class ValueNotRefetchedMutant {

    private ValueNotRefetchedMutant() {}

    static boolean isOnlyValueCorrupt(Row row) {
        return false;
    }
}
