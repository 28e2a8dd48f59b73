package io.kadmos.dht.membership;

import java.time.Duration;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Response.Disagrees;

/** The result of a handshake that this node or another node initiated. */
sealed interface HandshakeResult {

    /**
     * Another node responded at its endpoint and is in the address book.
     *
     * @param asked the address at which it responded, which the address book may not prefer
     * @param isNews whether the node was unknown, or known with another address, state or incarnation
     * @param wallMillis the node's wall clock when it responded, in milliseconds since 1970
     */
    record Met(Peer peer, Endpoint asked, boolean isNews, long wallMillis,
            Duration roundTrip) implements HandshakeResult {}

    /** A known node sent a handshake request with a new state. The request does not prove its address. */
    record Incoming(Peer peer) implements HandshakeResult {}

    /** Another node rejected this node's handshake, or has this node's name with another disk. */
    record Refused(Contact by, Disagrees refusal) implements HandshakeResult {}

    /** A process with another disk claims the name of this node, or of a known node that still responds. */
    record DuplicateName(String name, Endpoint by) implements HandshakeResult {}

    /** Another process claims to be this node. */
    record Contested(Endpoint by) implements HandshakeResult {}

    /** A node with the same cluster name belongs to another cluster. */
    record OtherCluster(Contact from, String name, Id theirs) implements HandshakeResult {}

    /** This node itself responded at this endpoint. */
    record Ourselves(Endpoint endpoint) implements HandshakeResult {}

    /** A node was rejected for its version, or is no longer rejected. */
    record OldPeersChanged() implements HandshakeResult {}
}
