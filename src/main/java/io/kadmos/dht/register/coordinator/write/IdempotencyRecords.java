package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.read.ReadRun;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.Operation.Result;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;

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
    sealed interface Resolution {

        /** A quorum holds this value. Its write history shows whether it is an idempotency record. */
        record Known(ReplicaValue held) implements Resolution {}

        /** The operation failed. */
        record Missing(NotApplied.Reason reason) implements Resolution {}
    }

    /** Whether a retry of the write may still arrive. True if the time of the write or the current time is unknown. */
    static boolean isRecent(AppliedOp applied, TrustedTime now) {
        return !applied.version().isDated() || !now.isPast(applied.version().time(), YOUTH);
    }

    /** Reads the idempotency record of a write from a quorum. */
    void find(OpId op, Consumer<Resolution> done) {
        read(idempotencyRecord(op), done);
    }

    /** Reads another register from a quorum, between the phases of a round. */
    void read(Key other, Consumer<Resolution> done) {
        new ReadRun(gateway, other, deadline, () -> {}, ending -> {
            switch (ending) {
                case ReadRun.Ending.Agreed(var held) -> done.accept(new Resolution.Known(held));
                case ReadRun.Ending.Failed(var reason) -> done.accept(new Resolution.Missing(reason));
                case ReadRun.Ending.NeedsIdentityRound() -> run(other, new IdentityRound(), done);
            }
        }).start();
    }

    /** Stores the idempotency record of a write, unless it exists. */
    void write(AppliedOp applied, Consumer<Resolution> done) {
        run(idempotencyRecord(applied.op()), new IdempotencyRecordWrite(applied), done);
    }

    /** The key of an idempotency record. It is in the same slot as the client's key, so both have the same members. */
    private Key idempotencyRecord(OpId op) {
        return gateway.idempotencyRecord(key, op);
    }

    private void run(Key idempotencyRecord, Operation operation, Consumer<Resolution> done) {
        new ProposalRun(gateway, idempotencyRecord, operation, deadline, ending -> done.accept(switch (ending) {
            case Ending.Succeeded(Result.Kept(var held), _, _, _) -> new Resolution.Known(held);
            case Ending.Succeeded _ -> new Resolution.Known(ReplicaValue.NOTHING);
            case Ending.NothingDone(var reason) -> new Resolution.Missing(reason);
            case Ending.Uncertain() -> new Resolution.Missing(NotApplied.Reason.NO_QUORUM);
        })).start();
    }
}
