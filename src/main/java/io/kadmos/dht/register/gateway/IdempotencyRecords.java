package io.kadmos.dht.register.gateway;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.gateway.Operation.Result;
import io.kadmos.dht.register.gateway.ProposalRun.Ending;

/**
 * Receipts of keyed writes that a record is about to forget (protocol.md R19). A receipt is a register of its own, in
 * the slot of the key: a tombstone whose lineage remembers that one write. Like any tombstone it is kept for
 * {@code forget-after} at least (protocol.md G1). Event loop only.
 */
final class IdempotencyRecords {

    /**
     * For how long a write is young: its retries are recognised for 10 minutes at least, and the version tells when a
     * gateway took it, not when it was applied.
     */
    private static final Duration YOUTH = Duration.ofMinutes(15);

    private final GatewayContext gateway;
    private final Key key;
    private final Deadline deadline;

    /** The receipts of writes of a key. */
    IdempotencyRecords(GatewayContext gateway, Key key, Deadline deadline) {
        this.gateway = gateway;
        this.key = key;
        this.deadline = deadline;
    }

    /** How a question about a receipt ended. */
    sealed interface Answer {

        /** A quorum holds this; whether it is a receipt, its lineage tells. */
        record Known(ReplicaValue held) implements Answer {}

        /** There is no answer. */
        record Missing(NotApplied.Reason reason) implements Answer {}
    }

    /** Whether a retry of a write may still come. Where the time of the write or the present one is unknown, it may. */
    static boolean isYoung(AppliedOp applied, TrustedTime now) {
        return !applied.version().isDated() || !now.isPast(applied.version().time(), YOUTH);
    }

    /** Reads the receipt of a write, as a quorum holds it. */
    void find(OpId op, Consumer<Answer> done) {
        Key receipt = receipt(op);
        new ReadRun(gateway, receipt, deadline, () -> {}, ending -> {
            switch (ending) {
                case ReadRun.Ending.Agreed(var held) -> done.accept(new Answer.Known(held));
                case ReadRun.Ending.Failed(var reason) -> done.accept(new Answer.Missing(reason));
                case ReadRun.Ending.NeedsIdentityRound() -> run(receipt, new IdentityRound(), done);
            }
        }).start();
    }

    /** Writes the receipt of a write, unless there is one. */
    void write(AppliedOp applied, Consumer<Answer> done) {
        run(receipt(applied.op()), new IdempotencyRecordWrite(applied), done);
    }

    /** The key of a receipt: in the slot of the key, whose members are there for both. */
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
