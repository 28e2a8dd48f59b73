package io.kadmos.dht.slot;

/** Mutant: a disk of an earlier format serves its slots although an old peer is running. */
final class ServesBesideOldPeerMutant {

    private ServesBesideOldPeerMutant() {}

    static void suspend(DiskTrust trust, boolean suspended) {
        trust.suspend(false);
    }
}
