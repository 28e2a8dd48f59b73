package io.kadmos.dht.record;

import java.util.Optional;

/**
 * The access settings of a node, and those that its disk requires (protocol.md D6). Unknown bits are kept and ignored.
 *
 * @param bits a combination of the constants, in one byte
 */
public record Safeguards(int bits) {

    /** No setting and no requirement. */
    public static final Safeguards NONE = new Safeguards(0);
    /** The settings require tokens. */
    public static final Safeguards TOKENS = new Safeguards(0x01);
    /** The settings explicitly admit clients without tokens. */
    public static final Safeguards OPEN = new Safeguards(0x02);
    /** The settings name a policies file. */
    public static final Safeguards POLICIES = new Safeguards(0x04);
    /** The disk requires {@link #TOKENS} or {@link #OPEN}. */
    public static final Safeguards NEEDS_MODE = new Safeguards(0x08);
    /** The disk requires {@link #POLICIES}. */
    public static final Safeguards NEEDS_POLICIES = new Safeguards(0x10);

    private static final int AUDIT_SHIFT = 5;
    private static final int AUDIT_MASK = 0x03;

    /** The settings have the audit level with this rank, from 0 for none to 2 for all requests. */
    public static Safeguards auditing(int rank) {
        return new Safeguards((rank + 1) << AUDIT_SHIFT);
    }

    /** The rank of the audit level; empty for a node of 0.13.0, which sends none. */
    public Optional<Integer> auditRank() {
        return Optional.of((bits >> AUDIT_SHIFT & AUDIT_MASK) - 1).filter(rank -> rank >= 0);
    }

    /** The union of both. */
    public Safeguards with(Safeguards other) {
        return new Safeguards(bits | other.bits);
    }

    /** The bits that the other value does not have. */
    public Safeguards without(Safeguards other) {
        return new Safeguards(bits & ~other.bits);
    }

    /** Whether any bit of the other value is set. */
    public boolean hasAny(Safeguards other) {
        return (bits & other.bits) != 0;
    }

    /** Whether the node serves no keys to a client without a token. */
    public boolean demandsTokens() {
        return hasAny(TOKENS) || lacksMode();
    }

    /** Whether the node serves no keys without a policies file. */
    public boolean demandsPolicies() {
        return hasAny(POLICIES.with(NEEDS_POLICIES));
    }

    /** Whether the disk requires an authentication mode that the settings lack. */
    public boolean lacksMode() {
        return hasAny(NEEDS_MODE) && !hasAny(TOKENS.with(OPEN));
    }

    /** Whether the disk requires a policies file that the settings lack. */
    public boolean lacksPolicies() {
        return hasAny(NEEDS_POLICIES) && !hasAny(POLICIES);
    }

    /** Whether the disk requires any setting that the node lacks, so that the node must serve no keys. */
    public boolean lacksAny() {
        return lacksMode() || lacksPolicies();
    }
}
