package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.AbortCause;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.CommittedWrite;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.LockHandler;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.write.ProposalRun;
import io.kadmos.dht.register.coordinator.write.ReleaseTransactionLock;
import io.kadmos.dht.register.transaction.TransactionRecords.State;

/**
 * Removes the locks of transactions that block a request (protocol.md X3, X4). It never removes a lock whose record
 * is open: it first aborts the transaction. Time decides only when that is tried, and the conditional write decides
 * whether it succeeds. Event loop only.
 */
public final class LockResolver implements LockHandler {

    /** How many rounds of one transaction run at a time. */
    static final int CONCURRENCY = 32;
    /** Far longer than a transaction takes, and half of a request's deadline. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);
    private static final Duration MIN_POLL = Duration.ofMillis(2);
    private static final Duration MAX_POLL = Duration.ofMillis(50);

    private final RegisterClient registers;
    private final TransactionRecords records;
    private final GatewayContext gateway;

    public LockResolver(RegisterClient registers) {
        this.registers = registers;
        this.records = new TransactionRecords(registers);
        this.gateway = registers.gateway();
    }

    @Override
    public void inspect(Key key, TransactionLock lock, long priority, Deadline deadline, Consumer<Ending> done) {
        records.read(lock.transaction(), deadline, state -> {
            if (state instanceof State.Open open && open.isGuarded()) {
                remove(key, lock, priority, deadline, done);
            } else {
                resolve(key, lock, state, deadline, done);
            }
        });
    }

    @Override
    public void remove(Key key, TransactionLock lock, long priority, Deadline deadline, Consumer<Ending> done) {
        Consumer<State> decided = state -> resolve(key, lock, state, deadline, done);
        if (Long.compareUnsigned(priority, lock.priority()) < 0) {
            decide(lock.transaction(), AbortCause.CONFLICT, deadline, decided);
        } else {
            Duration wait = deadline.share(2).compareTo(MAX_WAIT) < 0 ? deadline.share(2) : MAX_WAIT;
            await(lock.transaction(), gateway.loop().uptime(), wait, deadline, decided);
        }
    }

    /** Polls the record, at intervals that grow with the time that has passed, and aborts the transaction at last. */
    private void await(Version transaction, Duration since, Duration limit, Deadline deadline, Consumer<State> done) {
        Duration waited = gateway.loop().uptime().minus(since);
        if (waited.compareTo(limit) >= 0) {
            decide(transaction, AbortCause.TIMEOUT, deadline, done);
            return;
        }
        Duration pause = Duration.ofNanos(Math.clamp(waited.toNanos() / 2, MIN_POLL.toNanos(), MAX_POLL.toNanos()));
        gateway.loop().schedule(pause, () -> records.read(transaction, deadline, state -> {
            if (state instanceof State.Open) {
                await(transaction, since, limit, deadline, done);
            } else {
                done.accept(state);
            }
        }));
    }

    /** Aborts a transaction unless it has committed, and returns a state that is not open. */
    void decide(Version transaction, @Nullable AbortCause cause, Deadline deadline, Consumer<State> done) {
        records.read(transaction, deadline, state -> {
            if (!(state instanceof State.Open(var version, _))) {
                done.accept(state);
                return;
            }
            records.abort(transaction, version, deadline, outcome -> {
                if (outcome instanceof Written) {
                    Optional.ofNullable(cause).map(NodeEvent.TransactionAborted::new).ifPresent(gateway.events());
                    done.accept(new State.Absent());
                } else if (outcome instanceof NotApplied(var reason)) {
                    done.accept(new State.Unreadable(reason));
                } else {
                    decide(transaction, cause, deadline, done);
                }
            });
        });
    }

    /**
     * Acts on the state of a lock's transaction. Without a record, the transaction may have finished since
     * the lock was seen, so only a round can tell whether the lock is still there.
     */
    void resolve(Key key, TransactionLock lock, State state, Deadline deadline, Consumer<Ending> done) {
        switch (state) {
            case State.Open _ -> done.accept(new Ending.Undecided());
            case State.Unreadable(var reason) ->
                done.accept(new Ending.Failed(deadline.hasPassed() ? NotApplied.Reason.CONFLICT : reason));
            case State.Absent() -> unlock(key, new ReleaseTransactionLock(lock.transaction(), null), deadline, done);
            case State.Committed(var keys) -> unlock(key,
                    new ReleaseTransactionLock(lock.transaction(),
                            keys.getOrDefault(key, Optional.empty()).orElse(null)),
                    deadline, done);
        }
    }

    private void unlock(Key key, ReleaseTransactionLock release, Deadline deadline, Consumer<Ending> done) {
        registers.runPastLocks(key, release, 0, deadline, ending -> done.accept(switch (ending) {
            case ProposalRun.Ending.Succeeded _ -> new Ending.Removed();
            case ProposalRun.Ending.NothingDone(var reason) -> new Ending.Failed(reason);
            case ProposalRun.Ending.Uncertain() -> new Ending.Failed(NotApplied.Reason.TIMED_OUT);
        }));
    }

    /**
     * Finishes a transaction that has been decided. If it has committed, this applies all its writes and then removes
     * its record. Whatever fails is left to {@link AbandonedTransactions}.
     *
     * @param locked keys to unlock if the transaction has no record
     * @param unlocked runs when no more keys are being unlocked, which is before the record is removed
     */
    void finish(Version transaction, State state, Collection<Key> locked, Deadline deadline, Runnable unlocked) {
        switch (state) {
            case State.Open _, State.Unreadable _ -> unlocked.run();
            case State.Absent() -> Parallel.forEach(List.copyOf(locked), CONCURRENCY,
                    (key, ended) -> unlock(key, new ReleaseTransactionLock(transaction, null), deadline,
                            _ -> ended.run()),
                    unlocked);
            case State.Committed(var keys) -> apply(transaction, keys, deadline, unlocked);
        }
    }

    private void apply(Version transaction, SequencedMap<Key, Optional<CommittedWrite>> keys, Deadline deadline,
            Runnable unlocked) {
        Set<Key> left = new HashSet<>(keys.keySet());
        Parallel.forEach(List.copyOf(keys.entrySet()), CONCURRENCY, (each, ended) -> unlock(each.getKey(),
                new ReleaseTransactionLock(transaction, each.getValue().orElse(null)), deadline, ending -> {
                    if (ending instanceof Ending.Removed) {
                        left.remove(each.getKey());
                    }
                    ended.run();
                }), () -> {
                    if (left.isEmpty()) {
                        records.remove(transaction, deadline);
                    }
                    unlocked.run();
                });
    }
}
