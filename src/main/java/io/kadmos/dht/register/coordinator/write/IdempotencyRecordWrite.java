package io.kadmos.dht.register.coordinator.write;

import java.util.Optional;

import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;

/**
 * Stores an idempotency record: a tombstone whose history contains one write of another key (protocol.md R19). Event
 * loop only.
 */
final class IdempotencyRecordWrite extends Write {

    private final AppliedOp recorded;

    IdempotencyRecordWrite(AppliedOp recorded) {
        super(new Mutation(recorded.op(), Conditions.NONE, new Effect.Delete()), recorded.version(), Optional.empty());
        this.recorded = recorded;
    }

    /** An older record of the same operation ID does not count: that ID has been used for a new write since. */
    @Override
    Optional<AppliedOp> own(WriteHistory history, OpId op) {
        return history.find(op).filter(recorded::equals);
    }

    @Override
    AppliedOp entry(boolean created) {
        return recorded;
    }
}
