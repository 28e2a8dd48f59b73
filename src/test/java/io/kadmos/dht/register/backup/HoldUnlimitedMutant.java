package io.kadmos.dht.register.backup;

/** Mutant: a hold lasts until its gateway ends it. */
final class HoldUnlimitedMutant {

    private HoldUnlimitedMutant() {}

    static void timeOut(SnapshotServer server, long number) {
        // The node keeps waiting.
    }
}
