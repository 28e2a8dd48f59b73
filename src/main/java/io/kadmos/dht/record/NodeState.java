package io.kadmos.dht.record;

/** The state of a node in its cluster, as the node reports it or as another node sees it. */
public enum NodeState {
    /** The node is forming a cluster or joining one, or its disk keeps it from serving. */
    JOINING,
    /** The node takes part. */
    ACTIVE,
    /** The node hands its slots over in order to leave for good. */
    DRAINING,
    /** The node is known but does not answer. */
    SUSPECT,
    /** The node has left for good. */
    GONE;

    /**
     * Whether such a node answers for its slots. One whose disk hangs or is not believed still answers other questions,
     * as {@link #JOINING}.
     */
    public boolean serves() {
        return this == ACTIVE || this == DRAINING;
    }
}
