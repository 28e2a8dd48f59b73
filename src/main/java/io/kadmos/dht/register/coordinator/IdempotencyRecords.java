package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.Operation.Result;
import io.kadmos.dht.register.coordinator.ProposalRun.Ending;

/**
 * Reads and writes idempotency records, which remember idempotent writes that are about to drop out of a key's write
 * history (protocol.md R19). An idempotency record is a separate register in the key's slot: a tombstone whose history
 * contains that one write. Like any tombstone, it is kept for at least {@code forget-after} (protocol.md G1). Event
 * loop only.
 */
final class IdempotencyRecords {

    /**
     * The deduplication window, with a margin: retries must be recognised for at least 10 minutes, and a version shows
     * when a gateway received the write, not when it was applied.
     */
    private static final Duration YOUTH = Duration.ofMinutes(15);

    private final GatewayContext gateway;
    private final Key key;
    private final Deadline deadline;

    /** The idempotency records of one key. */
    IdempotencyRecords(GatewayContext gateway, Key key, Deadline deadline) {
        this.gateway = gateway;
        this.key = key;
        this.deadline = deadline;
    }

    /** The result of reading or writing an idempotency record. */
    sealed interface Answer {

        /** A quorum holds this value. Its write history shows whether it is an idempotency record. */
        record Known(ReplicaValue held) implements Answer {}

        /** The operation failed. */
        record Missing(NotApplied.Reason reason) implements Answer {}
    }

    /** Whether a retry of the write may still arrive. True if the time of the write or the current time is unknown. */
    static boolean isYoung(AppliedOp applied, TrustedTime now) {
        return !applied.version().isDated() || !now.isPast(applied.version().time(), YOUTH);
    }

    /** Reads the idempotency record of a write from a quorum. */
    void find(OpId op, Consumer<Answer> done) {
        read(receipt(op), done);
    }

    /** Reads another register from a quorum, between the phases of a round. */
    void read(Key other, Consumer<Answer> done) {
        new ReadRun(gateway, other, deadline, () -> {}, ending -> {
            switch (ending) {
                case ReadRun.Ending.Agreed(var held) -> done.accept(new Answer.Known(held));
                case ReadRun.Ending.Failed(var reason) -> done.accept(new Answer.Missing(reason));
                case ReadRun.Ending.NeedsIdentityRound() -> run(other, new IdentityRound(), done);
            }
        }).start();
    }

    /** Stores the idempotency record of a write, unless it exists. */
    void write(AppliedOp applied, Consumer<Answer> done) {
        run(receipt(applied.op()), new IdempotencyRecordWrite(applied), done);
    }

    /** The key of an idempotency record. It is in the same slot as the client's key, so both have the same members. */
    private Key receipt(OpId op) {
        Slot slot = gateway.table().slotOf(key);
        return Key.receipt(op.hex(), id -> gateway.table().space().slotOf(id).equals(slot));
    }

    private void run(Key receipt, Operation operation, Consumer<Answer> done) {
        new ProposalRun(gateway, receipt, operation, deadline, ending -> done.accept(switch (ending) {
            case Ending.Succeeded(Result.Kept(var held), _, _, _) -> new Answer.Known(held);
            case Ending.Succeeded _ -> new Answer.Known(ReplicaValue.NOTHING);
            case Ending.NothingDone(var reason) -> new Answer.Missing(reason);
            case Ending.Uncertain() -> new Answer.Missing(NotApplied.Reason.NO_QUORUM);
        })).start();
    }
}
