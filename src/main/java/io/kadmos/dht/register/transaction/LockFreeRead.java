package io.kadmos.dht.register.transaction;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.Observation;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * Finds the state that a transaction's keys had at one moment, without locks (protocol.md X10). A <em>collect</em>
 * reads every key linearizably. If two successive collects are equal, each key kept its state between its two reads, so
 * all keys had these states in the gap between the collects. Event loop only.
 */
final class LockFreeRead {

    /** Keys that have changed in each of this many collects are locked instead. */
    private static final int MAX_COLLECTS = 4;

    private final Transaction transaction;
    private final Store store;
    private final Consumer<Ending> done;
    private final List<Key> keys;
    private int count;
    private @Nullable FailureCause failure;

    LockFreeRead(Transaction transaction, Store store, Consumer<Ending> done) {
        this.transaction = transaction;
        this.store = store;
        this.done = done;
        this.keys = List.copyOf(LockedKeys.intents(transaction).keySet());
    }

    /** What the collects need from the gateway. */
    interface Store {

        /** Reads one member's copy, which may be stale or never be chosen. */
        void readLocal(Key key, Consumer<ReadOutcome> done);

        /** Reads a key linearizably. */
        void read(Key key, Consumer<Observation> done);

        /** The newest known epoch of a key's slot. */
        int epoch(Key key);

        /** Whether the disks have space for locks, which leave a tombstone on each absent key. */
        boolean hasSpace();
    }

    /** How the collects ended. */
    sealed interface Ending {

        /** The keys had these values at one moment, and they select a list without writes. */
        record Unchanged(LockedKeys values) implements Ending {}

        /** An earlier request with the same retry ID has stored its result. */
        record Replayed(TransactionOutcome result) implements Ending {}

        /** The transaction will probably write, or its keys keep changing. */
        record NeedsLocks() implements Ending {}

        /** A key cannot be read, so it cannot be locked either. */
        record Failed(FailureCause reason) implements Ending {}
    }

    /**
     * What identifies the state of a key. A version is never used again, not even that of a tombstone. A key without a
     * record cannot lose one within an epoch (protocol.md G1).
     *
     * @param version null if the key has no record
     * @param firstEpoch the read used this epoch or a later one
     * @param lastEpoch the read used this epoch or an earlier one
     */
    record Stamp(@Nullable Version version, int firstEpoch, int lastEpoch) {

        static Stamp of(ReplicaValue held, int firstEpoch, int lastEpoch) {
            return new Stamp(held.header() == null ? null : held.header().version(), firstEpoch, lastEpoch);
        }

        boolean isUnchangedIn(Stamp later) {
            return version == null
                    ? later.version == null && firstEpoch == later.lastEpoch
                    : version.equals(later.version);
        }
    }

    /** Whether a collect has found a key changed. */
    boolean wasContended() {
        return count > 2;
    }

    void start() {
        if (!transaction.mayWrite()) {
            collect(Map.of());
        } else if (Transaction.writes(transaction.then()) && Transaction.writes(transaction.otherwise())) {
            done.accept(new Ending.NeedsLocks());
        } else {
            guess();
        }
    }

    /** Saves a transaction that will write the round trip of a collect. The guess only selects the path. */
    private void guess() {
        LockedKeys guessed = new LockedKeys(transaction);
        Set<Key> unread = new LinkedHashSet<>(
                transaction.comparisons().stream().map(Transaction.Comparison::key).toList());
        Parallel.forEach(List.copyOf(unread), LockResolver.CONCURRENCY,
                (key, ended) -> store.readLocal(key, outcome -> {
                    if (outcome instanceof Read read) {
                        guessed.add(key, read);
                        unread.remove(key);
                    }
                    ended.run();
                }), () -> {
                    if (unread.isEmpty() && Transaction.writes(guessed.draft().steps())) {
                        done.accept(new Ending.NeedsLocks());
                    } else {
                        collect(Map.of());
                    }
                });
    }

    /** Starts only when the whole previous collect has ended. Otherwise there would be no gap between them. */
    private void collect(Map<Key, Stamp> previous) {
        count++;
        LockedKeys values = new LockedKeys(transaction);
        Map<Key, Stamp> stamps = new HashMap<>();
        Parallel.forEach(keys, LockResolver.CONCURRENCY, (key, ended) -> {
            if (failure != null) {
                ended.run();
                return;
            }
            int epoch = store.epoch(key);
            read(key, observation -> {
                switch (observation) {
                    case Observation.Seen(var held) -> {
                        values.add(key, held.read());
                        stamps.put(key, Stamp.of(held, epoch, store.epoch(key)));
                    }
                    case Observation.Failed(var reason) -> failure = reason;
                }
                ended.run();
            });
        }, () -> collected(values, previous, stamps));
    }

    void read(Key key, Consumer<Observation> seen) {
        store.read(key, seen);
    }

    private void collected(LockedKeys values, Map<Key, Stamp> previous, Map<Key, Stamp> stamps) {
        Optional<TransactionOutcome> earlier = values.earlierOutcome();
        if (earlier.isPresent()) {
            done.accept(new Ending.Replayed(earlier.get()));
        } else if (failure != null) {
            done.accept(new Ending.Failed(failure));
        } else if (Transaction.writes(values.draft().steps())) {
            done.accept(new Ending.NeedsLocks());
        } else if (isOneMoment(previous, stamps)) {
            done.accept(new Ending.Unchanged(values));
        } else if (count >= MAX_COLLECTS && store.hasSpace()) {
            done.accept(new Ending.NeedsLocks());
        } else {
            collect(stamps);
        }
    }

    /**
     * Whether the latest collect shows the keys at one moment, because none has changed since the previous collect. The
     * read of a single key is already atomic.
     */
    boolean isOneMoment(Map<Key, Stamp> previous, Map<Key, Stamp> stamps) {
        return keys.size() == 1 || (!previous.isEmpty() && previous.entrySet().stream()
                .allMatch(each -> each.getValue().isUnchangedIn(Objects.requireNonNull(stamps.get(each.getKey())))));
    }
}
