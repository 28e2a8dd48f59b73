package io.kadmos.dht.channel;

/** Whether the sender of a datagram knew the recipient's node ID (protocol.md W6). */
public enum Addressing {
    /** The datagram was encrypted for this node and fails authentication at any other node. */
    ADDRESSED,
    /**
     * The datagram was encrypted for whichever node is at the endpoint, because the sender did not know the node ID. An
     * attacker can replay it to any other node, so only the first handshake message may be unaddressed.
     */
    UNADDRESSED
}
