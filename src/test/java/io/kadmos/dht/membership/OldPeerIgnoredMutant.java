package io.kadmos.dht.membership;

import java.util.List;

import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.record.Feature;

/** Mutant: a feature comes on although a peer does not announce it. */
final class OldPeerIgnoredMutant {

    private OldPeerIgnoredMutant() {}

    static List<Peer> opponents(FeatureGate gate, Feature feature) {
        return List.of();
    }
}
