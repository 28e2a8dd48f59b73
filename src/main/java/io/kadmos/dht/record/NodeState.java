package io.kadmos.dht.record;

/** The state of a node in its cluster, as the node reports it or as another node sees it. */
public enum NodeState {
    /** The node is bootstrapping or joining a cluster, or a disk problem prevents it from serving. */
    JOINING,
    /** The node is serving. */
    ACTIVE,
    /** The node is handing over its slots in order to leave permanently. */
    DRAINING,
    /** The node is known but does not respond. */
    SUSPECT,
    /** The node has left permanently. */
    GONE;

    /**
     * Whether a node in this state serves its slots. A node whose disk is stalled or untrusted still responds to other
     * requests, and reports {@link #JOINING}.
     */
    public boolean serves() {
        return this == ACTIVE || this == DRAINING;
    }
}
