package io.kadmos.dht.record;

/** The state of a node's replica of a slot, which determines how its rows may be used (protocol.md C3). */
public enum ReplicaState {
    /**
     * The node does not serve the slot. Any rows that it holds are a cache for a later state transfer (protocol.md T9).
     */
    INACTIVE,
    /** The node serves the slot in its epoch. */
    ACTIVE,
    /** The replica is frozen for the state transfer, and rejects every request of its epoch (protocol.md C6). */
    SEALED
}
