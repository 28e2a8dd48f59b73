package io.kadmos.dht.record;

import java.util.Objects;

/**
 * One entry of a record's write history: the operation ID, the version that the write set, and whether it created or
 * replaced the value. A gateway uses the entry to recognize its own write (protocol.md R11).
 *
 * @param writes how many client writes were combined in this round; usually 1 (protocol.md R20)
 */
public record AppliedOp(OpId op, Version version, boolean created, int writes) {

    /** Maximum number of writes combined in one round. */
    public static final int MAX_WRITES = 128;

    /** Checks that no component is null and that the write count is in range. */
    public AppliedOp {
        Objects.requireNonNull(op);
        Objects.requireNonNull(version);
        if (writes < 1 || writes > MAX_WRITES) {
            throw new IllegalArgumentException("writes per round must be 1.." + MAX_WRITES + ": " + writes);
        }
    }

    /** Creates the entry for a single client write. */
    public AppliedOp(OpId op, Version version, boolean created) {
        this(op, version, created, 1);
    }
}
