package io.kadmos.dht.record;

/**
 * What the version that bootstrapped a cluster has fixed for the cluster's lifetime (protocol.md U2). Nodes store and
 * forward all bits unchanged, because the previous protocol reads more of them.
 *
 * @param bits 16 bits
 */
public record BootstrapFlags(int bits) {

    /** The flags of the oldest clusters. */
    public static final BootstrapFlags NONE = new BootstrapFlags(0);
    /** The flags of a cluster that this version bootstraps. */
    public static final BootstrapFlags ALL = new BootstrapFlags(0xff);

    private static final int BALANCED_PLACEMENT = 0x02;
    private static final int SLOT_PREFIXES = 0x20;

    /** Checks that the bits fit into two bytes. */
    public BootstrapFlags {
        if (bits < 0 || bits > 0xffff) {
            throw new IllegalArgumentException("bootstrap flags must fit into 16 bits: " + bits);
        }
    }

    /** Whether slots are placed by the balanced rule unless a setting says otherwise. */
    public boolean hasBalancedPlacement() {
        return (bits & BALANCED_PLACEMENT) != 0;
    }

    /** Whether the keys of idempotency records name their slot. */
    public boolean hasSlotPrefixes() {
        return (bits & SLOT_PREFIXES) != 0;
    }
}
