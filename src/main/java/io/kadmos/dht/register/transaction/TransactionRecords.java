package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.CommittedWrite;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Expiry;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;

/**
 * Reads and writes transaction records, the ordinary registers that decide transactions (protocol.md X2). A record is
 * created as open. One conditional write then either commits it or removes it, which aborts the transaction. All
 * writes work above the high watermark of a disk. Event loop only.
 */
record TransactionRecords(RegisterClient registers) {

    /** Each draw costs one hash on the event loop. */
    private static final int MAX_DRAWS = 128;

    /** What a quorum holds for a transaction. */
    sealed interface State {

        /**
         * The transaction is undecided.
         *
         * @param isGuarded whether it reads a guard instead of locking it, so that no read may pass its locks
         */
        record Open(Version version, boolean isGuarded) implements State {}

        /** The transaction has committed, with these keys. */
        record Committed(SequencedMap<Key, Optional<CommittedWrite>> keys) implements State {}

        /** The transaction was aborted, or has committed and all its locks are gone. */
        record Absent() implements State {}

        /** The record cannot be read. */
        record Unreadable(FailureCause reason) implements State {}
    }

    private record Store(Body body, Expiry expiry) implements Mutation.Function {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            return new Mutation.Next.Value(body, expiry);
        }

        @Override
        public boolean needsFreeSpace() {
            return false;
        }
    }

    /**
     * A new attempt ID, whose record is available whenever the keys are: its slot has the same members as the slot of
     * one of the keys. A large cluster has few such slots, and then any slot with a responsive majority will do.
     */
    Version newId(Collection<Key> keys) {
        GatewayContext gateway = registers.gateway();
        Set<Set<Member>> ofKeys = keys.stream().flatMap(key -> gateway.configurationOf(key).stream())
                .map(slot -> Set.copyOf(slot.members())).collect(Collectors.toSet());
        Version responsive = null;
        for (int draw = 0; draw < MAX_DRAWS; draw++) {
            Version id = gateway.version();
            Configuration slot = gateway.configurationOf(TransactionKeys.ofRecord(id)).orElse(null);
            if (slot == null || ofKeys.contains(Set.copyOf(slot.members()))) {
                return id;
            }
            if (responsive == null && gateway.members().hasLikelyMajority(slot)) {
                responsive = id;
            }
        }
        return responsive == null ? gateway.version() : responsive;
    }

    void create(Version transaction, boolean isGuarded, Deadline deadline, Consumer<WriteOutcome> done) {
        registers.markUnused(TransactionKeys.ofRecord(transaction));
        write(TransactionKeys.ofRecord(transaction), Conditions.NONE.andUnchanged(Optional.empty()),
                store(TransactionCodec.ofOpen(isGuarded), null), deadline, done);
    }

    /** Replaces the expiry as well. The record of a transaction must have none, because it outlives its locks (X3). */
    static Effect store(Body body, @Nullable Duration timeToLive) {
        return new Effect.Update(new Store(body, Expiry.after(timeToLive)), timeToLive);
    }

    /** Stores the result of a transaction that writes nothing else, unless a result exists (protocol.md X7). */
    void storeResult(OpId retry, Body result, Deadline deadline, Consumer<WriteOutcome> done) {
        write(TransactionKeys.ofResult(retry), Conditions.NONE.andUnchanged(Optional.empty()),
                store(result, LockedKeys.RESULT_TTL), deadline, done);
    }

    void commit(Version transaction, Version open, SequencedMap<Key, Optional<CommittedWrite>> keys, Deadline deadline,
            Consumer<WriteOutcome> done) {
        write(TransactionKeys.ofRecord(transaction), Conditions.NONE.andUnchanged(Optional.of(open)),
                store(TransactionCodec.ofRecord(keys), null), deadline, done);
    }

    /** Removes a record if it is still open. */
    void abort(Version transaction, Version open, Deadline deadline, Consumer<WriteOutcome> done) {
        write(TransactionKeys.ofRecord(transaction), Conditions.NONE.andUnchanged(Optional.of(open)),
                new Effect.Delete(), deadline, done);
    }

    /** Removes the record of a committed transaction, none of whose locks may remain. */
    void remove(Version transaction, Deadline deadline) {
        write(TransactionKeys.ofRecord(transaction), new Conditions(new Conditions.Tags.Any(), null),
                new Effect.Delete(), deadline,
                _ -> {}); // after a failure, the replicas of the record try again
    }

    void read(Version transaction, Deadline deadline, Consumer<State> done) {
        registers.read(TransactionKeys.ofRecord(transaction), deadline.call(), outcome -> done.accept(state(outcome)));
    }

    static State state(ReadOutcome outcome) {
        return switch (outcome) {
            case NotApplied(var reason) -> new State.Unreadable(reason);
            case Read(var value) when value.isEmpty() -> new State.Absent();
            case Read(var value) when TransactionCodec.isOpen(value.get().body()) ->
                new State.Open(value.get().version(), TransactionCodec.isGuarded(value.get().body()));
            case Read(var value) -> new State.Committed(TransactionCodec.readRecord(value.get().body()));
        };
    }

    private void write(Key key, Conditions conditions, Effect effect, Deadline deadline, Consumer<WriteOutcome> done) {
        registers.write(key, new Mutation(OpId.once(registers.gateway().random().nextLong()), conditions, effect),
                deadline.call(),
                done);
    }
}
