package io.kadmos.http;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.LookupReport;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.Placement;
import io.kadmos.dht.node.ReadReport;
import io.kadmos.dht.node.Upload;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.ListOutcome;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.RangeOutcome;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.status.DrainStatus;
import io.kadmos.dht.status.RoutingReport;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * The gateway's blocking interface to the node. Each call waits on the request thread, at most until the deadline. The
 * node gets a slightly shorter deadline, so that normally the node determines the outcome. A call that times out throws
 * a {@link Problem}; for a write its kind is {@code OUTCOME_UNKNOWN}. Thread-safe.
 */
public final class Operations implements AutoCloseable {

    /** Longer than it takes to suspect a node that has just died. */
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(8);
    private static final Logger LOG = LoggerFactory.getLogger(Operations.class);
    /** The share of the deadline that the node may use. The rest is for delivering the response. */
    private static final double SHARE_OF_NODE = 0.95;
    /** The time to deliver the outcome of a call that has its own timeout. */
    private static final Duration DELIVERY_TIME = Duration.ofSeconds(2);
    private static final Duration LONGEST_RECOVERY = Duration.ofSeconds(50);
    private static final NotApplied NO_MEMORY = new NotApplied(NotApplied.Reason.NO_MEMORY);
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    private final Node node;
    private final Duration deadline;
    private final OperationListener listener;
    private final Call call;
    private final DeadlineWatch waits;

    public Operations(Node node, Duration deadline, OperationListener listener) {
        this(node, deadline, listener,
                Call.within(Duration.ofNanos((long) (deadline.toNanos() * SHARE_OF_NODE))), new DeadlineWatch());
    }

    private Operations(Node node, Duration deadline, OperationListener listener, Call call, DeadlineWatch waits) {
        this.node = node;
        this.deadline = deadline;
        this.call = call;
        this.listener = listener;
        this.waits = waits;
    }

    /** The operations of one request, which carry its trace if it has one. */
    public Operations under(@Nullable RequestTrace followed) {
        return followed == null
                ? this
                : new Operations(node, deadline, listener, new Call(call.timeout(), followed), waits);
    }

    /** Reads a key. */
    public ReadOutcome get(Key key, Consistency consistency) {
        long startNanos = System.nanoTime();
        ReadOutcome outcome = await(node.get(key, consistency, call), Operations::overloaded);
        ended("get", Outcomes.word(outcome), System.nanoTime() - startNanos);
        return outcome;
    }

    /**
     * Reads a key under admission control. The value's memory is reserved on the event loop, before the next value
     * arrives. The caller must release it after writing the response.
     */
    public ReadOutcome get(Key key, Consistency consistency, Admission admission) {
        Attempts attempts = new Attempts(admission);
        MemoryBudget budget = admission.single();
        return underway(attempts, attempts.begin(NOW, () -> read(key, consistency, budget)), budget).await();
    }

    /**
     * Starts a read when {@code turn} completes. The value is buffered until the earlier results have been sent. If
     * that would leave too little memory for other requests, the key is read again when {@code next} completes.
     */
    public PendingOperation<ReadOutcome> begin(Key key, Admission admission, CompletableFuture<?> turn,
            CompletableFuture<?> next) {
        Attempts attempts = new Attempts(admission);
        CompletableFuture<ReadOutcome> result = attempts
                .begin(turn, () -> read(key, Consistency.LINEARIZABLE, admission.spare()))
                .thenCompose(outcome -> outcome.equals(NO_MEMORY)
                        ? attempts.begin(next, () -> read(key, Consistency.LINEARIZABLE, admission.single()))
                        : CompletableFuture.completedFuture(outcome));
        return underway(attempts, result, admission);
    }

    private CompletableFuture<ReadOutcome> read(Key key, Consistency consistency, MemoryBudget budget) {
        return node.get(key, consistency, call)
                .thenApply(outcome -> budget.tryReserve(valueBytes(outcome)) ? outcome : NO_MEMORY);
    }

    private PendingOperation<ReadOutcome> underway(Attempts attempts, CompletableFuture<ReadOutcome> result,
            MemoryBudget budget) {
        return new PendingOperation<>(result, outcome -> ended("get", Outcomes.word(outcome), attempts.elapsedNanos),
                outcome -> budget.release(valueBytes(outcome)), Operations::overloaded);
    }

    private static int valueBytes(ReadOutcome outcome) {
        return outcome instanceof Read(var value) && value.isPresent() ? value.get().body().value().length() : 0;
    }

    /** Applies a mutation once. */
    public WriteOutcome write(Key key, Mutation mutation) {
        long startNanos = System.nanoTime();
        WriteOutcome outcome = await(node.write(key, mutation, call),
                () -> Outcomes.unknown(mutation.op(), OutcomeUnknown.Cause.TIMEOUT, false));
        ended(word(mutation.effect()), Outcomes.word(outcome), System.nanoTime() - startNanos);
        return outcome;
    }

    /** Applies a mutation once, under admission control. */
    public WriteOutcome write(Key key, Mutation mutation, Admission admission) {
        return begin(key, mutation, admission, NOW).await();
    }

    /** Starts a mutation when {@code turn} completes. */
    public PendingOperation<WriteOutcome> begin(Key key, Mutation mutation, Admission admission, CompletableFuture<?> turn) {
        Attempts attempts = new Attempts(admission);
        return new PendingOperation<>(attempts.begin(turn, () -> node.write(key, mutation, call)),
                outcome -> ended(word(mutation.effect()), Outcomes.word(outcome), attempts.elapsedNanos), _ -> {},
                () -> Outcomes.unknown(mutation.op(), OutcomeUnknown.Cause.TIMEOUT, false));
    }

    /** A call with this request's trace and its own timeout. */
    Call callWithin(Duration timeout) {
        return new Call(timeout, call.trace());
    }

    /** Waits for a step of an upload or download, whose call has this timeout. */
    <T> T awaitStep(CompletableFuture<T> step, Duration timeout) {
        return await(step, timeout.plus(DELIVERY_TIME), Operations::overloaded);
    }

    /** Commits an upload, which counts as a put. */
    WriteOutcome commit(Upload upload, Commit commit, Call within) {
        long startNanos = System.nanoTime();
        WriteOutcome outcome = await(upload.commit(commit, within), within.timeout().plus(DELIVERY_TIME),
                () -> Outcomes.unknown(commit.op(), OutcomeUnknown.Cause.TIMEOUT, false));
        ended("put", Outcomes.word(outcome), System.nanoTime() - startNanos);
        return outcome;
    }

    /** Counts each attempt of an operation as an in-flight request while the node works on it. */
    private static final class Attempts {

        private final Admission admission;
        /** The duration of the last attempt. */
        private long elapsedNanos;

        Attempts(Admission admission) {
            this.admission = admission;
        }

        <T> CompletableFuture<T> begin(CompletableFuture<?> turn, Supplier<CompletableFuture<T>> operation) {
            return turn.thenCompose(_ -> {
                admission.enter();
                long startNanos = System.nanoTime();
                return operation.get().whenComplete((_, _) -> {
                    elapsedNanos = System.nanoTime() - startNanos;
                    admission.leave();
                });
            });
        }
    }

    /** A client operation that is running or waiting to start. Not thread-safe. */
    public final class PendingOperation<T> {

        private final CompletableFuture<T> result;
        private final Consumer<T> ended;
        private final Consumer<T> release;
        private final Supplier<Problem> late;
        private boolean isReleased;

        private PendingOperation(CompletableFuture<T> result, Consumer<T> ended, Consumer<T> release, Supplier<Problem> late) {
            this.result = result;
            this.ended = ended;
            this.release = release;
            this.late = late;
        }

        /** Completes normally when the operation has finished or cannot start. */
        public CompletableFuture<?> end() {
            return result.handle((_, _) -> true); // dependents must not keep the value in memory
        }

        /** Waits for the outcome, at most for the deadline. @throws Problem if it does not come */
        public T await() {
            T outcome = Operations.this.await(result, () -> {
                release();
                return late.get();
            });
            ended.accept(outcome);
            return outcome;
        }

        /** Releases the memory of the outcome, now or when it arrives. */
        public void release() {
            if (!isReleased) {
                isReleased = true;
                var _ = result.thenAccept(release);
            }
        }
    }

    private static String word(Mutation.Effect effect) {
        return switch (effect) {
            case Mutation.Effect.Put _ -> "put";
            case Mutation.Effect.Update _ -> "update";
            case Mutation.Effect.Delete _ -> "delete";
        };
    }

    /**
     * Lists keys under admission control, and reserves the page's {@link RangePage#footprintBytes}. The caller must
     * release them after writing the page.
     */
    public RangeOutcome list(KeyRanges ranges, int limit, Admission admission) {
        Attempts attempts = new Attempts(admission);
        return new PendingOperation<>(attempts.begin(NOW, () -> node.list(ranges, limit, call)
                .thenApply(outcome -> admission.single().tryReserve(pageBytes(outcome)) ? outcome : NO_MEMORY)),
                outcome -> ended("list", outcome instanceof RangePage ? "listed" : "not-applied",
                        attempts.elapsedNanos),
                outcome -> admission.release(pageBytes(outcome)), Operations::overloaded).await();
    }

    private static int pageBytes(RangeOutcome outcome) {
        return outcome instanceof RangePage page ? page.footprintBytes() : 0;
    }

    public ListOutcome list(Slot slot, @Nullable Key after) {
        return await(node.list(slot, after, call), Operations::overloaded);
    }

    /** The time by which the node expires keys. @throws Problem if the node's clock is not trusted */
    public Instant time() {
        return await(node.time(), Operations::overloaded).instant()
                .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.CLOCK_SKEW));
    }

    /** Discards the corrupt copies of a key on an operator's request. */
    public ReadOutcome giveUpDamage(Key key) {
        return await(node.discardCorruptCopies(key, call), Operations::overloaded);
    }

    public NodeStatus status() {
        return await(node.status(), Operations::overloaded);
    }

    public List<ConfigurationTransition> configurations() {
        return await(node.configurations(), Operations::overloaded);
    }

    /** Those of the nodes that respond within the deadline. Sends a request that every version understands. */
    public Set<Id> responding(List<Id> nodes) {
        Map<Id, CompletableFuture<Boolean>> probes = new HashMap<>();
        nodes.forEach(id -> probes.put(id, node.routingTable(id, call).thenApply(Optional::isPresent)));
        return nodes.stream().filter(id -> await(Objects.requireNonNull(probes.get(id)), deadline.plus(DELIVERY_TIME),
                Operations::overloaded)).collect(Collectors.toSet());
    }

    public RoutingReport routingTable() {
        return await(node.routingTable(), Operations::overloaded);
    }

    /** The routing table of another node. @throws Problem if that node is unknown or does not respond */
    public RoutingReport routingTable(Id other) {
        return await(node.routingTable(other, call), Operations::overloaded)
                .orElseThrow(() -> new Problem(Kind.NODE_NOT_FOUND, "node " + other + " is unknown to this node or does"
                        + " not respond; see /cluster/nodes"));
    }

    /**
     * Runs a recovery, with a timeout that suffices if every node responds. After the timeout this method throws a
     * {@link Problem}, and the recovery continues in the node.
     */
    public RecoveryOutcome recover(RecoveryOrder order) {
        return await(node.recover(order), LONGEST_RECOVERY, () -> new Problem(Kind.RECOVERY_REFUSED,
                "the recovery is still running after " + LONGEST_RECOVERY.toSeconds() + " seconds; repeat the"
                        + " request later"));
    }

    /** Raises the fencing tokens of the cluster for a restore. Returns whether all live nodes confirmed it in time. */
    public boolean announceRestore() {
        return await(node.announceRestore(RESTORE_TIMEOUT), RESTORE_TIMEOUT.plus(deadline), Operations::overloaded);
    }

    public Placement placement(Key key) {
        return await(node.placement(key, call), Operations::overloaded)
                .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.NOT_JOINED));
    }

    /** Runs a lookup. @throws Problem if too many lookups are under way */
    public LookupReport lookup(Id target) {
        LookupReport report = await(node.lookup(target), Operations::overloaded);
        if (report.end() == LookupReport.End.OVERLOAD) {
            throw overloaded();
        }
        return report;
    }

    public ReadReport explain(Key key) {
        return await(node.explain(key, call), Operations::overloaded);
    }

    public DrainStatus drain() {
        return await(node.drain(), Operations::overloaded);
    }

    public DrainStatus drainStatus() {
        return await(node.drainStatus(), Operations::overloaded);
    }

    /** Waits until the deadline, then throws the problem from {@code late}. */
    <T> T await(CompletableFuture<T> result, Supplier<Problem> late) {
        return await(result, deadline, late);
    }

    private <T> T await(CompletableFuture<T> result, Duration limit, Supplier<Problem> late) {
        try {
            return waits.await(result, limit);
        } catch (TimeoutException e) {
            throw late.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw late.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Problem problem) {
                throw problem;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            LOG.error("operation failed in the node", e.getCause());
            throw new Problem(Kind.INTERNAL, "unexpected error; see the log of this node");
        }
    }

    /** After the last request. */
    @Override
    public void close() {
        waits.close();
    }

    private static Problem overloaded() {
        return Outcomes.notApplied(NotApplied.Reason.OVERLOADED);
    }

    private void ended(String operation, String outcome, long elapsedNanos) {
        Duration elapsed = Duration.ofNanos(elapsedNanos);
        RequestTrace trace = call.trace();
        if (trace != null) {
            LOG.debug("operation ended traceparent={} operation={} outcome={} micros={}", trace.context(), operation,
                    outcome, elapsed.toNanos() / 1000);
        }
        listener.ended(operation, outcome, elapsed);
    }
}
