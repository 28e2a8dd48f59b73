package io.kadmos.dht.register.coordinator.write;

import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * What one operation has learned about idempotency records in its rounds so far (protocol.md R19). Immutable and
 * thread-safe.
 *
 * @param found this operation's write, if an earlier attempt has an idempotency record
 * @param soughtIn the latest round that found no such record
 * @param chosen a write that is in a quorum's history, and so may be given an idempotency record
 * @param written writes whose idempotency records are stored on a quorum
 */
public record KnownIdempotencyRecords(@Nullable AppliedOp found, @Nullable Ballot soughtIn, @Nullable OpId chosen,
        List<AppliedOp> written) {

    static final KnownIdempotencyRecords NONE = new KnownIdempotencyRecords(null, null, null, List.of());

    /**
     * Whether the round with this ballot has read the idempotency record. A later round must read it again, since the
     * write may have been applied and dropped from the history in between.
     */
    boolean isSoughtIn(Ballot ballot) {
        return ballot.equals(soughtIn);
    }

    /** Records the idempotency record as read after a quorum had promised this ballot. */
    KnownIdempotencyRecords read(OpId op, ReplicaValue held, Ballot ballot) {
        AppliedOp applied = held.header() == null ? null : held.header().history().find(op).orElse(null);
        return new KnownIdempotencyRecords(applied, ballot, chosen, written);
    }

    /** Whether an entry may be evicted only after its idempotency record has been stored. */
    boolean lacksRecordOf(AppliedOp entry, TrustedTime now) {
        return entry.op().isKeyed() && !written.contains(entry) && IdempotencyRecords.isRecent(entry, now);
    }

    KnownIdempotencyRecords withChosen(OpId op) {
        return new KnownIdempotencyRecords(found, soughtIn, op, written);
    }

    KnownIdempotencyRecords withWritten(List<AppliedOp> entries) {
        return new KnownIdempotencyRecords(found, soughtIn, chosen, entries);
    }
}
