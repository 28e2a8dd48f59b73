package io.kadmos.dht.membership;

import io.kadmos.simulation.mutants.Private;

/** A mutant: a node announces a new state to at most 128 peers. */
final class AnnouncementDroppedMutant {

    private AnnouncementDroppedMutant() {}

    static void introduceEverywhere(Membership membership) {
        Handshake handshake = (Handshake) Private.get(membership, "handshake");
        membership.contacts().stream().limit(128).forEach(handshake::initiate);
    }
}
