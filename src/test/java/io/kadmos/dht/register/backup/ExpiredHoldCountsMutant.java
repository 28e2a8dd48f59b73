package io.kadmos.dht.register.backup;

/** Mutant: a node keeps the snapshot of a hold that has timed out. */
final class ExpiredHoldCountsMutant {

    private ExpiredHoldCountsMutant() {}

    static void timeOut(SnapshotServer server, long number) {
        server.endHold(number);
    }
}
