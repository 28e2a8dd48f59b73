package io.kadmos.dht.storage;

/** Mutant: nodes take their snapshots without holding their writes. */
final class SnapshotWithoutHoldMutant {

    private SnapshotWithoutHoldMutant() {}

    static void begin(WriteHold hold) {
        hold.end();
    }
}
