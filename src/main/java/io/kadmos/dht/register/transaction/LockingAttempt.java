package io.kadmos.dht.register.transaction;

import static io.kadmos.dht.runtime.Invariants.check;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.Observation;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;
import io.kadmos.dht.register.coordinator.write.TakeTransactionLock;
import io.kadmos.dht.register.coordinator.write.TakeTransactionLock.Intent;
import io.kadmos.dht.register.transaction.TransactionOutcome.Aborted;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.Unknown;
import io.kadmos.dht.register.transaction.TransactionRecords.State;

/**
 * One attempt of a transaction by two-phase locking (protocol.md §13). It creates its record, locks the keys, commits
 * the record, and then applies its writes.
 *
 * <p>
 * The commit succeeds only if the record is still open. Nobody removes a lock while its record is open, so the commit
 * proves that all values were current at one moment. Every later operation that meets a lock applies its write first.
 *
 * <p>
 * A guard is not locked, but read once while all locks are held. That read is then the moment of the transaction, so
 * the record forbids other reads to pass the locks (protocol.md X11). Event loop only.
 */
final class LockingAttempt {

    /** The locks are removed even if the client's deadline has passed. */
    private static final Call CLEANUP = Call.within(Duration.ofSeconds(5));

    private final TransactionRun run;
    private final RegisterClient registers;
    private final LockResolver resolver;
    private final TransactionRecords records;
    private final Deadline deadline;
    private final Duration startedAt;
    private final @Nullable Key guard;
    private final SequencedMap<Key, Intent> intents;
    private final Version id;
    private final LockedKeys locked;
    /** The rounds of the keys that may have the lock. */
    private final SequencedMap<Key, TakeTransactionLock> asked = new LinkedHashMap<>();
    private int locksHeld;
    private @Nullable FailureCause failure;

    LockingAttempt(TransactionRun run, Transactions shared, @Nullable Key guard) {
        this.run = run;
        this.registers = shared.registers();
        this.resolver = shared.resolver();
        this.records = shared.records();
        this.deadline = run.deadline();
        this.startedAt = deadline.loop().uptime();
        this.guard = guard;
        this.intents = LockedKeys.intents(run.transaction());
        intents.remove(guard);
        this.id = records.newId(intents.keySet());
        this.locked = new LockedKeys(run.transaction());
    }

    /** Whether the attempt has met the lock of another transaction. */
    boolean wasBlocked() {
        return asked.values().stream().anyMatch(TakeTransactionLock::wasBlocked);
    }

    /**
     * Creates the transaction record, and then locks the keys. No key is locked before the record is chosen, because a
     * lock without a record counts as aborted.
     */
    void start() {
        records.create(id, guard != null, deadline, outcome -> {
            switch (outcome) {
                case Written written -> lockAll(written.applied().version());
                case NotApplied(var reason) -> run.end(new Aborted(reason));
                // The replicas remove the record if it exists.
                default -> run.retry(outcome instanceof OutcomeUnknown unknown ? unknown.obstacle() : Reason.TIMED_OUT);
            }
        });
    }

    void lockAll(Version open) {
        Parallel.forEach(List.copyOf(intents.entrySet()), LockResolver.CONCURRENCY,
                (each, ended) -> lock(each.getKey(), each.getValue(), ended), () -> readGuard(() -> evaluate(open)));
    }

    private void lock(Key key, Intent intent, Runnable ended) {
        if (failure != null) {
            ended.run();
            return;
        }
        TakeTransactionLock operation = new TakeTransactionLock(id, run.priority(), intent, registers.isRestored());
        asked.put(key, operation);
        registers.runPastLocks(key, operation, run.priority(), deadline, ending -> {
            if (ending instanceof Ending.Succeeded(Result.Locked(var held, var isFull), _, _, _)) {
                assert held.lock() != null && held.lock().transaction().equals(id)
                        : "an attempt reads each value under its own lock (X1)";
                locksHeld++;
                locked.addLocked(key, held, isFull);
            } else {
                failure = ending instanceof Ending.NothingDone(var reason) ? reason : Reason.TIMED_OUT;
            }
            ended.run();
        });
    }

    /**
     * Reads the guard, if there is one. This read waits with locks, so it needs the priority: two transactions may
     * write each other's guard.
     */
    void readGuard(Runnable next) {
        Key key = guard;
        if (key == null || failure != null) {
            next.run();
            return;
        }
        assert holdsAllLocks() : "a guard is read while all locks are held (X11)";
        registers.observe(key, run.priority(), deadline, observation -> {
            switch (observation) {
                case Observation.Seen(var held) -> locked.add(key, held.read());
                case Observation.Failed(var reason) -> failure = reason;
            }
            next.run();
        });
    }

    /**
     * Decides whether the attempt commits, now that the keys are locked. A stored result never changes, so a retry
     * needs no commit to return it.
     */
    private void evaluate(Version open) {
        Optional<TransactionOutcome> earlier = locked.earlierOutcome();
        if (earlier.isPresent()) {
            abandon(open, earlier.get());
        } else if (failure != null) {
            abandon(open, new Aborted(failure));
        } else if (locked.hasMixedExpiry(registers.gateway().trustedTime())) {
            abandon(open, new Aborted(Reason.CONFLICT), () -> run.retry(Reason.CONFLICT));
        } else {
            run.review(locked, plan -> {
                switch (plan) {
                    case LockedKeys.Impossible(var outcome) -> abandon(open, outcome);
                    case LockedKeys.Ready ready when ready.writes() -> commit(open, ready);
                    case LockedKeys.Ready ready -> validate(open, ready.outcome());
                }
            });
        }
    }

    private void commit(Version open, LockedKeys.Ready plan) {
        check(holdsAllLocks(), "an attempt commits only while it holds all its locks (X2)");
        assert asked.keySet().containsAll(plan.keys().keySet()) : "a transaction writes only locked keys (X2)";
        run.atDeadline(new Unknown());
        records.commit(id, open, plan.keys(), deadline, outcome -> {
            switch (outcome) {
                case Written _ -> finish(new State.Committed(plan.keys()), plan.outcome());
                case PreconditionFailed _ -> wasAborted();
                case NotApplied(var reason) -> abandon(open, new Aborted(reason));
                default -> commitUnknown();
            }
        });
    }

    /**
     * Ends an attempt without writes by removing its record. Without writes, removing the open record proves as much as
     * a commit, and saves its cleanup.
     */
    private void validate(Version open, Committed result) {
        assert holdsAllLocks() : "an attempt returns only values that it has locked together (X2)";
        records.abort(id, open, deadline, outcome -> {
            switch (outcome) {
                case Written _ -> finish(new State.Absent(), result);
                case PreconditionFailed _ -> wasAborted();
                default -> abandon(open, new Aborted(Reason.TIMED_OUT));
            }
        });
    }

    private boolean holdsAllLocks() {
        return failure == null && locksHeld == intents.size();
    }

    private void wasAborted() {
        run.atDeadline(new Aborted(Reason.CONFLICT));
        run.wasAbortedAfter(deadline.loop().uptime().minus(startedAt));
        unlock(new State.Absent(), () -> run.retry(Reason.CONFLICT));
    }

    /**
     * Reports an unknown outcome, and releases the locks once the record is decided. The commit may still succeed, so
     * the locks must stay until the record has been decided.
     */
    private void commitUnknown() {
        run.end(new Unknown());
        resolver.decide(id, null, cleanup(), state -> unlock(state, () -> {}));
    }

    private void abandon(Version open, TransactionOutcome outcome) {
        abandon(open, outcome, () -> run.end(outcome));
    }

    /** Ends an attempt that will never commit. If the abort fails, the replicas remove the locks later. */
    private void abandon(Version open, TransactionOutcome atDeadline, Runnable next) {
        run.atDeadline(atDeadline);
        records.abort(id, open, cleanup(), aborted -> {
            if (aborted instanceof Written || aborted instanceof PreconditionFailed) {
                unlock(new State.Absent(), next);
            } else {
                next.run();
            }
        });
    }

    /** Responds after the locks are gone, so that the client's next request does not have to remove them. */
    private void finish(State state, TransactionOutcome outcome) {
        run.atDeadline(outcome);
        unlock(state, () -> run.end(outcome));
    }

    private void unlock(State state, Runnable next) {
        assert !(state instanceof State.Open) : "an attempt removes its locks only after it is decided (X3)";
        resolver.finish(id, state, asked.keySet(), cleanup(), next);
    }

    private Deadline cleanup() {
        Deadline usual = Deadline.of(new Call(CLEANUP.timeout(), deadline.trace()), deadline.loop());
        return usual.at().compareTo(deadline.at()) > 0 ? usual : deadline;
    }
}
