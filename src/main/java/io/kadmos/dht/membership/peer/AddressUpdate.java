package io.kadmos.dht.membership.peer;

/** The effect on the address book of a node that completed a handshake at its address. */
public sealed interface AddressUpdate {

    /** The node was unknown, and is in the book now. */
    record New(Peer peer) implements AddressUpdate {}

    /** The node was known in another state: it has moved, restarted or changed its state, or was suspect. */
    record Changed(Peer before, Peer peer) implements AddressUpdate {}

    /** The node was known with the same address, state and incarnation. */
    record Same(Peer peer) implements AddressUpdate {}

    /** The response is late: the node has since restarted with this disk. The book is unchanged. */
    record Outdated(Peer known) implements AddressUpdate {}

    /**
     * Another process is known by this name, with another disk or with this disk at another address. The caller must
     * check that process before replacing it.
     */
    record Competitor(Peer known) implements AddressUpdate {}

    /** The book is full and has no suspect node to evict. */
    record NoCapacity() implements AddressUpdate {}
}
