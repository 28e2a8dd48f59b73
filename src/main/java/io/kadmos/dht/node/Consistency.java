package io.kadmos.dht.node;

/** The consistency level of a read. */
public enum Consistency {
    /** The newest acknowledged write, agreed on by a quorum (protocol.md R8). */
    LINEARIZABLE,
    /** The value of the fastest member that responds, which may be stale. */
    LOCAL
}
