package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.Backoff;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.write.LockRound;
import io.kadmos.dht.register.coordinator.write.LockRound.Intent;
import io.kadmos.dht.register.coordinator.write.Operation.Result;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;
import io.kadmos.dht.register.transaction.TransactionOutcome.Aborted;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.Rejected;
import io.kadmos.dht.register.transaction.TransactionOutcome.Unknown;
import io.kadmos.dht.register.transaction.TransactionRecords.State;
import io.kadmos.dht.runtime.EventLoop.Timer;

/**
 * Runs one transaction by two-phase locking, and reports its outcome once, by the deadline (protocol.md §13). An
 * attempt creates its record, locks all keys, commits the record, and then applies its writes. If an older operation
 * aborts the attempt, the next one takes a new ID and keeps its priority, so it cannot be aborted forever.
 *
 * <p>
 * The commit succeeds only if the record is still open. Nobody removes a lock while its record is open, so the commit
 * proves that all values were current at one moment. Every later operation that meets a lock applies its write first.
 * Event loop only.
 */
public final class TransactionRun {

    /** The locks are removed even if the client's deadline has passed. */
    private static final Call CLEANUP = Call.within(Duration.ofSeconds(5));

    /** Two transactions with the same priority would wait for each other. These are the bits of the HLC's counter. */
    private static final long TIE_BREAKER = 0xffff;

    private final RegisterClient registers;
    private final LockResolver resolver;
    private final TransactionQueue queue;
    private final TransactionRecords records;
    private final GatewayContext gateway;
    private final Transaction transaction;
    private final Review review;
    private final Deadline deadline;
    private final long priority;
    private final Backoff backoff;
    private @Nullable Consumer<TransactionOutcome> done;
    private Timer timeout = () -> {};
    private Runnable leaveQueue = () -> {};
    /** The outcome to return if the deadline passes now. */
    private TransactionOutcome atDeadline = new Aborted(Reason.NO_QUORUM);

    /** A run that begins with {@link #start}. The transaction must be within its limits. */
    public TransactionRun(RegisterClient registers, LockResolver resolver, TransactionQueue queue,
            Transaction transaction, Review review, Call call) {
        this.registers = registers;
        this.resolver = resolver;
        this.queue = queue;
        this.records = new TransactionRecords(registers);
        this.gateway = registers.gateway();
        this.transaction = transaction;
        this.review = review;
        this.deadline = Deadline.of(call, gateway.loop());
        this.priority = gateway.tick() | (gateway.random().nextLong() & TIE_BREAKER);
        this.backoff = new Backoff(gateway.random());
    }

    /** Starts the first attempt when the earlier transactions of this gateway on its keys have ended. */
    public void start(Consumer<TransactionOutcome> listener) {
        done = listener;
        timeout = deadline.whenPassed(() -> end(atDeadline));
        leaveQueue = queue.enter(transaction.keys(), deadline, this::attempt, () -> end(new Aborted(Reason.CONFLICT)));
    }

    private void attempt() {
        if (!isOver()) {
            new Attempt().create();
        }
    }

    private void end(TransactionOutcome outcome) {
        Consumer<TransactionOutcome> listener = done;
        if (listener != null) {
            done = null;
            timeout.cancel();
            leaveQueue.run();
            listener.accept(outcome);
        }
    }

    private boolean isOver() {
        return done == null || deadline.hasPassed();
    }

    private void retry(Reason reason) {
        atDeadline = new Aborted(reason);
        gateway.loop().schedule(backoff.brief(deadline.remaining()), this::attempt);
    }

    /** One attempt, with its own record. */
    private final class Attempt {

        private final Version id = gateway.version();
        private final LockedKeys locked = new LockedKeys(transaction);
        /** The keys that may have the lock. */
        private final List<Key> asked = new ArrayList<>();
        private @Nullable Reason failure;

        /** No key is locked before the record is chosen, because a lock without a record counts as aborted. */
        void create() {
            records.create(id, deadline, outcome -> {
                switch (outcome) {
                    case Written written -> lockAll(written.applied().version());
                    case NotApplied(var reason) -> end(new Aborted(reason));
                    default -> retry(Reason.NO_QUORUM); // the replicas remove the record if it exists
                }
            });
        }

        private void lockAll(Version open) {
            Parallel.forEach(List.copyOf(LockedKeys.intents(transaction).entrySet()), LockResolver.CONCURRENCY,
                    (each, ended) -> lock(each.getKey(), each.getValue(), ended), () -> evaluate(open));
        }

        private void lock(Key key, Intent intent, Runnable ended) {
            if (failure != null) {
                ended.run();
                return;
            }
            asked.add(key);
            registers.runPastLocks(key, new LockRound(id, priority, intent, registers.isRestored()), priority, deadline,
                    ending -> {
                        if (ending instanceof Ending.Succeeded(Result.Locked(var held, var isFull), _, _, _)) {
                            locked.add(key, held, isFull);
                        } else {
                            failure = ending instanceof Ending.NothingDone(var reason) ? reason : Reason.NO_QUORUM;
                        }
                        ended.run();
                    });
        }

        /** A stored result never changes, so a retry needs no commit to return it. */
        private void evaluate(Version open) {
            Optional<Committed> earlier = locked.earlierOutcome();
            if (earlier.isPresent()) {
                abandon(open, earlier.get());
            } else if (failure != null) {
                abandon(open, new Aborted(failure));
            } else {
                review.check(locked.draft(), verdict -> reviewed(open, verdict));
            }
        }

        private void reviewed(Version open, Review.Verdict verdict) {
            LockedKeys.Plan plan = switch (verdict) {
                case Review.Rejected(var reason) -> new LockedKeys.Impossible(new Rejected(reason));
                case Review.Approved _ when isOver() -> new LockedKeys.Impossible(atDeadline);
                case Review.Approved(var steps) ->
                    locked.plan(steps, gateway.version(), gateway.trustedTime().instant());
            };
            switch (plan) {
                case LockedKeys.Impossible(var outcome) -> abandon(open, outcome);
                case LockedKeys.Ready ready when ready.writes() -> commit(open, ready);
                case LockedKeys.Ready ready -> validate(open, ready.outcome());
            }
        }

        private void commit(Version open, LockedKeys.Ready plan) {
            atDeadline = new Unknown();
            records.commit(id, open, plan.keys(), deadline, outcome -> {
                switch (outcome) {
                    case Written _ -> finish(new State.Committed(plan.keys()), plan.outcome());
                    case PreconditionFailed _ -> wasAborted();
                    case NotApplied(var reason) -> abandon(open, new Aborted(reason));
                    default -> commitUnknown();
                }
            });
        }

        /** Without writes, removing the open record proves as much as a commit, and saves its cleanup. */
        private void validate(Version open, Committed result) {
            records.abort(id, open, deadline, outcome -> {
                switch (outcome) {
                    case Written _ -> finish(new State.Absent(), result);
                    case PreconditionFailed _ -> wasAborted();
                    default -> abandon(open, new Aborted(Reason.NO_QUORUM));
                }
            });
        }

        private void wasAborted() {
            atDeadline = new Aborted(Reason.CONFLICT);
            resolver.finish(id, new State.Absent(), asked, cleanup(), () -> retry(Reason.CONFLICT));
        }

        /** The commit may still succeed, so the locks must stay until the record has been decided. */
        private void commitUnknown() {
            end(new Unknown());
            resolver.decide(id, null, cleanup(), state -> resolver.finish(id, state, asked, cleanup(), () -> {}));
        }

        /** Ends an attempt that will never commit. If the abort fails, the replicas remove the locks later. */
        private void abandon(Version open, TransactionOutcome outcome) {
            atDeadline = outcome;
            records.abort(id, open, cleanup(), aborted -> {
                if (aborted instanceof Written || aborted instanceof PreconditionFailed) {
                    finish(new State.Absent(), outcome);
                } else {
                    end(outcome);
                }
            });
        }

        /** Responds after the locks are gone, so that the client's next request does not have to remove them. */
        private void finish(State state, TransactionOutcome outcome) {
            atDeadline = outcome;
            resolver.finish(id, state, asked, cleanup(), () -> end(outcome));
        }

        private Deadline cleanup() {
            Deadline usual = Deadline.of(new Call(CLEANUP.timeout(), deadline.trace()), gateway.loop());
            return usual.at().compareTo(deadline.at()) > 0 ? usual : deadline;
        }
    }
}
