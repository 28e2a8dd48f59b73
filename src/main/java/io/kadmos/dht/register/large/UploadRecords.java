package io.kadmos.dht.register.large;

import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.large.UploadRecord.State;

/**
 * The writes of upload records (protocol.md L2). Only {@link #create} can create a record, and only once. A failed
 * renewal or state change needs no retry here: a later renewal or a collector makes up for it. Event loop only.
 */
final class UploadRecords {

    /** The time limit of an operation for which no client waits. */
    static final Call BACKGROUND = Call.within(Duration.ofSeconds(5));

    private final RegisterClient registers;

    UploadRecords(RegisterClient registers) {
        this.registers = registers;
    }

    /** Creates the record in state {@code OPEN}. The caller must not use the ID again if this fails. */
    void create(UploadId upload, Key owner, Call call, Consumer<WriteOutcome> done) {
        Effect put = new Effect.Put(new UploadRecord(State.OPEN, owner).body(), null);
        registers.write(upload.recordKey(), mutation(Conditions.NONE, put), call, done);
    }

    /** Gives an existing record a new version without changing its state, which restarts the grace period. */
    void renew(UploadId upload) {
        advance(upload, State.OPEN, Conditions.NONE, _ -> {});
    }

    /** Moves an existing record to a state, unless it is already in a later one. */
    void advance(UploadId upload, State next, Conditions conditions, Consumer<WriteOutcome> done) {
        Effect update = new Effect.Update(new Advance(next), null);
        registers.write(upload.recordKey(), mutation(conditions, update), BACKGROUND, done);
    }

    /** Deletes an upload record or a chunk. */
    void delete(Key key, Conditions conditions, Consumer<WriteOutcome> done) {
        registers.write(key, mutation(conditions, new Effect.Delete()), BACKGROUND, done);
    }

    /** The condition that nobody has renewed or changed a record. */
    static Conditions unchanged(Version version) {
        return new Conditions(new Conditions.Tags.OneOf(Set.of(version)), null);
    }

    /** A write that only this gateway retries. */
    Mutation mutation(Conditions conditions, Effect effect) {
        return new Mutation(OpId.once(registers.gateway().random().nextLong()), conditions, effect);
    }

    private record Absent() implements Refused.Reason {}

    private record Advance(State next) implements Mutation.Function {

        @Override
        public Next apply(@Nullable Body present) {
            return present == null
                    ? new Next.None(new Absent())
                    : new Next.Value(UploadRecord.of(present).advancedTo(next).body());
        }

        /** A full disk must not prevent the collection that frees it. */
        @Override
        public boolean needsFreeSpace() {
            return false;
        }
    }
}
