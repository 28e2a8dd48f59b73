package io.kadmos.dht.membership.peer;

/** What the address book does with a node that answered a greeting at its address. */
public sealed interface AddressUpdate {

    /** The node was unknown, and is in the book now. */
    record New(Peer peer) implements AddressUpdate {}

    /** The node was known in another state: it has moved, restarted or changed its state, or was suspect. */
    record Changed(Peer before, Peer peer) implements AddressUpdate {}

    /** The node was known with the same address, state and incarnation. */
    record Same(Peer peer) implements AddressUpdate {}

    /** The answer is late: the node has started again with this disk since. The book is unchanged. */
    record Outdated(Peer known) implements AddressUpdate {}

    /**
     * Another process is known by this name: with another disk, or with this one at another address. The caller asks
     * that one before this one may take its place.
     */
    record Rival(Peer known) implements AddressUpdate {}

    /** The book is full and has no suspect node that it could forget. */
    record NoRoom() implements AddressUpdate {}
}
