package io.kadmos.dht.record;

import java.util.Locale;

/** A behaviour that older versions lack, and that nodes therefore use only when all of them agree (protocol.md U1). */
public enum Feature {

    /** Values above 1 MiB, and bodies stored apart from their rows. It changes the disk format, so it is permanent. */
    LARGE_VALUES(0, true),
    /** Placement that bounds each node's load and spreads replicas over zones. It can be turned off again. */
    BALANCED_PLACEMENT(1, false),

    /** Large bodies stored in their own files. It changes the disk format, so it is permanent. */
    VALUE_FILES(2, true),
    /** Atomic changes of several keys. Their locks change the disk format, so it is permanent. */
    TRANSACTIONS(3, true),
    /** Transactions that read a lease instead of locking it. Their records expire, so it can be turned off. */
    LEASE_GUARDS(4, false),
    /** Idempotency records whose keys name their slot. Only the bootstrap record turns it on (protocol.md U2). */
    SLOT_PREFIXES(5, true),
    /** Tokens and policies stored in the cluster. Older versions would ignore them, so it is permanent. */
    STORED_ACCESS(6, true),
    /** Listings omit chosen tombstones. Older gateways stay correct, but may read each such key. */
    HIDDEN_TOMBSTONES(7, false);

    private final int bit;
    private final boolean isPermanent;

    Feature(int position, boolean isPermanent) {
        this.bit = 1 << position;
        this.isPermanent = isPermanent;
    }

    /** Whether the feature stays on once it has been on. */
    public boolean isPermanent() {
        return isPermanent;
    }

    /** Whether a cluster that was bootstrapped without the feature can never have it. */
    public boolean isFixedAtBootstrap() {
        return this == SLOT_PREFIXES;
    }

    /** The name in logs and in the HTTP API, such as {@code large-values}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The feature's bit on the wire and on the disk. */
    int bit() {
        return bit;
    }
}
