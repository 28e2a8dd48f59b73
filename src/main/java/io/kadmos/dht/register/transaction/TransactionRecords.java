package io.kadmos.dht.register.transaction;

import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.CommittedWrite;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.Deadline;

/**
 * Reads and writes transaction records, the ordinary registers that decide transactions (protocol.md X2). A record is
 * created as open. One conditional write then either commits it or removes it, which aborts the transaction. All
 * writes work above the high watermark of a disk. Event loop only.
 */
record TransactionRecords(RegisterClient registers) {

    /** What a quorum holds for a transaction. */
    sealed interface State {

        /** The transaction is undecided. */
        record Open(Version version) implements State {}

        /** The transaction has committed, with these keys. */
        record Committed(SequencedMap<Key, Optional<CommittedWrite>> keys) implements State {}

        /** The transaction was aborted, or has committed and all its locks are gone. */
        record Absent() implements State {}

        /** The record cannot be read. */
        record Unreadable(NotApplied.Reason reason) implements State {}
    }

    private record Store(Body body) implements Mutation.Function {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            return new Mutation.Next.Value(body);
        }

        @Override
        public boolean needsFreeSpace() {
            return false;
        }
    }

    void create(Version transaction, Deadline deadline, Consumer<WriteOutcome> done) {
        write(transaction, Conditions.NONE.andUnchanged(Optional.empty()),
                new Effect.Update(new Store(TransactionCodec.OPEN), null), deadline, done);
    }

    void commit(Version transaction, Version open, SequencedMap<Key, Optional<CommittedWrite>> keys, Deadline deadline,
            Consumer<WriteOutcome> done) {
        write(transaction, Conditions.NONE.andUnchanged(Optional.of(open)),
                new Effect.Update(new Store(TransactionCodec.ofRecord(keys)), null), deadline, done);
    }

    /** Removes a record if it is still open. */
    void abort(Version transaction, Version open, Deadline deadline, Consumer<WriteOutcome> done) {
        write(transaction, Conditions.NONE.andUnchanged(Optional.of(open)), new Effect.Delete(), deadline, done);
    }

    /** Removes the record of a committed transaction, none of whose locks may remain. */
    void remove(Version transaction, Deadline deadline) {
        write(transaction, new Conditions(new Conditions.Tags.Any(), null), new Effect.Delete(), deadline,
                _ -> {}); // after a failure, the replicas of the record try again
    }

    void read(Version transaction, Deadline deadline, Consumer<State> done) {
        registers.read(TransactionKeys.ofRecord(transaction), deadline.call(), outcome -> done.accept(state(outcome)));
    }

    static State state(ReadOutcome outcome) {
        return switch (outcome) {
            case NotApplied(var reason) -> new State.Unreadable(reason);
            case Read(var value) when value.isEmpty() -> new State.Absent();
            case Read(var value) when value.get().body().equals(TransactionCodec.OPEN) ->
                new State.Open(value.get().version());
            case Read(var value) -> new State.Committed(TransactionCodec.readRecord(value.get().body()));
        };
    }

    private void write(Version transaction, Conditions conditions, Effect effect, Deadline deadline,
            Consumer<WriteOutcome> done) {
        registers.write(TransactionKeys.ofRecord(transaction),
                new Mutation(OpId.once(registers.gateway().random().nextLong()), conditions, effect), deadline.call(),
                done);
    }
}
