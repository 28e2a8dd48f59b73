package io.kadmos.dht.rpc;

import io.kadmos.dht.channel.RoundTripEstimator;
import io.kadmos.dht.id.Id;

/** A client's round-trip estimates for its peers, for a simulated network that carries no datagrams. */
public final class RoundTrips {

    private final PeerTimings peers = new PeerTimings();

    /** The estimator of a peer to which a request is about to be sent. */
    public RoundTripEstimator of(Id peer) {
        return peers.of(peer).roundTrip();
    }

    /** Records that a peer responded to a request that was not retransmitted. */
    public void responded(Id peer, long roundTripNanos) {
        peers.responded(peers.of(peer), roundTripNanos);
    }

    /** How long a caller waits for a response from a peer. */
    public RpcTimeouts waitLimit(Id peer) {
        return peers.waitLimit(peer);
    }
}
