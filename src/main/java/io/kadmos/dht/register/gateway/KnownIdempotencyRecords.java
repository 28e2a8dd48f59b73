package io.kadmos.dht.register.gateway;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;

/**
 * What one operation has learned of receipts in its rounds so far (protocol.md R19). Immutable, safe on any thread.
 *
 * @param found the write of this operation, if an earlier try of it has a receipt
 * @param soughtIn the latest round that found no such receipt
 * @param chosen a write that a quorum remembers, and that may have a receipt
 * @param written a write of which a quorum holds the receipt
 */
record KnownIdempotencyRecords(@Nullable AppliedOp found, @Nullable Ballot soughtIn, @Nullable OpId chosen,
        @Nullable OpId written) {

    static final KnownIdempotencyRecords NONE = new KnownIdempotencyRecords(null, null, null, null);

    /**
     * Whether the round of this ballot has looked for the receipt. Another round has to look again, since others may
     * have applied the write, and made the record forget it, in between.
     */
    boolean isSoughtIn(Ballot ballot) {
        return ballot.equals(soughtIn);
    }

    /** The register of the receipt was read after a quorum had promised this ballot. */
    KnownIdempotencyRecords read(OpId op, ReplicaValue held, Ballot ballot) {
        AppliedOp applied = held.header() == null ? null : held.header().history().find(op).orElse(null);
        return new KnownIdempotencyRecords(applied, ballot, chosen, written);
    }

    KnownIdempotencyRecords withChosen(OpId op) {
        return new KnownIdempotencyRecords(found, soughtIn, op, written);
    }

    KnownIdempotencyRecords withWritten(OpId op) {
        return new KnownIdempotencyRecords(found, soughtIn, chosen, op);
    }
}
