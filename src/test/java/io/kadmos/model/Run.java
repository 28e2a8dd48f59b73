package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.model.Request.Kind;
import io.kadmos.model.Step.Fault;
import io.kadmos.problem.Problem;

/** Runs steps on an empty node. It lets the requests call the store one call at a time, and updates the model. */
final class Run {

    /** A request that makes no call for this long may be waiting for the other one, which then gets its turn. */
    private static final Duration PATIENCE = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration BACKGROUND_TIMEOUT = Duration.ofSeconds(15);
    private static final int TICKS_OF_EVICTION = 8;

    private final ModelNode node;
    private final Model model;
    private final String name;
    private final Map<Exchange, BlockingDeque<Optional<Waiting>>> queues = new ConcurrentHashMap<>();
    private final List<String> responses = new ArrayList<>();
    private final Mirror mirror = new Mirror();
    private String backup = "";
    private Map<String, Value> backedUp = Map.of();
    private volatile Violation violation;

    /** An empty element of a queue marks the end of its request. */
    private record Waiting(StoreGate.Call call, Tokens tokens) {}

    Run(ModelNode node) {
        this.node = node;
        this.model = new Model(node);
        this.name = node.unique();
    }

    /** Runs the steps, and then deletes every key. Returns the first violation. */
    Optional<Violation> execute(List<Step> steps) throws InterruptedException {
        node.gate.passCallsTo(this::receive);
        node.reset();
        for (Step step : steps) {
            check(step);
        }
        for (String key : model.keys().keySet()) {
            check(new Step.Send(Request.of(Kind.DELETE, key, null)));
        }
        return Optional.ofNullable(violation);
    }

    /** The method and status of each request so far. */
    List<String> responses() {
        return responses;
    }

    private void check(Step step) throws InterruptedException {
        if (violation != null) {
            return;
        }
        List<Exchange> ended = run(step);
        noting(() -> model.ended(ended));
        if (ended.stream().anyMatch(HistoryRules::startsTrim)) {
            await(() -> HistoryRules.isWithinSize(model.keys(), model.policies()), "a history shrinks to its size");
        }
        var lines = node.auditLines();
        noting(() -> model.takeAdministrativeLines(lines));
        noting(() -> new AuditRules(lines).check(ended));
        for (Exchange each : ended) {
            responses.add(each.request.kind() + " " + each.status());
            if (each.request.kind() == Kind.EXPORT && each.hasSucceeded()) {
                backup = each.response.join().body();
                noting(() -> backedUp = ReadRules.exported(each));
            }
        }
        node.advance(Duration.ofMillis(1));
    }

    private List<Exchange> run(Step step) throws InterruptedException {
        switch (step) {
            case Step.Send send -> {
                Exchange exchange = begin(send);
                proceed(exchange, Integer.MAX_VALUE, TIMEOUT);
                require(exchange.response.isDone(), "every request ends", exchange);
                return List.of(exchange);
            }
            case Step.Interleave both -> {
                return interleave(both);
            }
            case Step.SetPolicies(var policies) -> model.replace(policies);
            case Step.SetTokens(var tokens) -> model.replace(tokens);
            case Step.Administer change ->
                noting(() -> responses.add(change.getClass().getSimpleName() + " " + model.administer(change)));
            case Step.CatchUp(var token) -> catchUp(token);
            case Step.LoseChunk(int index) -> model.loseChunk(index);
            case Step.Pass(var time) -> {
                node.advance(time);
                for (int i = 0; i < TICKS_OF_EVICTION; i++) {
                    node.advance(ModelNode.TICK);
                }
                await(() -> LimitRules.areCachesWithinSize(model.keys(), model.policies()),
                        "a cache shrinks to its size");
            }
        }
        return List.of();
    }

    private void catchUp(String token) throws InterruptedException {
        Stream<String> lines = mirror.connect(node, token);
        if (lines != null) {
            Iterator<String> events = lines.iterator(); // the stream may be closed before the thread starts
            Thread reader = Thread.startVirtualThread(() -> mirror.read(events));
            await(() -> mirror.equalsReadable(model.keys(), key -> model.tokens().allow(token, "read", key)),
                    "a mirror ends with exactly the current keys");
            lines.close();
            reader.interrupt();
            reader.join();
        }
    }

    /** Waits for the node's own work. */
    private void await(BooleanSupplier condition, String rule) {
        long deadline = System.nanoTime() + BACKGROUND_TIMEOUT.toNanos();
        noting(() -> {
            for (model.ended(List.of()); !condition.getAsBoolean(); model.ended(List.of())) {
                require(System.nanoTime() - deadline < 0, rule, model.keys());
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                node.advance(ModelNode.TICK);
            }
        });
    }

    private List<Exchange> interleave(Step.Interleave step) throws InterruptedException {
        Exchange first = begin(step.first());
        first.isInterleaved = true;
        proceed(first, step.calls(), TIMEOUT);
        List<Exchange> all = new ArrayList<>(List.of(first));
        if (step.second() instanceof Step.Send send) {
            all.add(begin(send));
            all.getLast().isInterleaved = true;
            if (all.stream().allMatch(
                    each -> each.request.kind() == Kind.WAIT && each.request.key().equals(first.request.key()))) {
                all.forEach(each -> each.isBesideWaiter = true);
            }
        } else {
            run(step.second());
        }
        Random turns = new Random(step.seed());
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (int turn = 1; !all.stream().allMatch(each -> each.response.isDone()); turn++) {
            require(System.nanoTime() - deadline < 0, "every request ends", all);
            proceed(all.get(turn % all.size()),
                    step.seed() == 0 ? Integer.MAX_VALUE : 1 + turns.nextInt(1 << turns.nextInt(6)), PATIENCE);
        }
        for (Exchange each : all) {
            proceed(each, Integer.MAX_VALUE, PATIENCE);
        }
        return all;
    }

    private Exchange begin(Step.Send step) {
        Exchange exchange = model.begin(step);
        exchange.backup = backedUp;
        BlockingDeque<Optional<Waiting>> queue = new LinkedBlockingDeque<>();
        queues.put(exchange, queue);
        Wire wire = new Wire(exchange, name, backup, node.tokenSuffix());
        exchange.response = node.send(exchange, wire.target(), wire.request());
        var _ = exchange.response.whenComplete((_, _) -> queue.add(Optional.empty()));
        return exchange;
    }

    private void receive(StoreGate.Call call) {
        var queue = call.owner() == null ? null : queues.get(call.owner());
        if (call.written().size() == 1 && HistoryRules.isDeletionRecord(call.written().getFirst())) {
            noting(() -> model.recordedDeletion(call.written().getFirst())); // no client sees it, so it is not stored
            call.result().complete(
                    Written.unchanged(new Applied(new Version(0, 0), true, null, OptionalLong.empty(), null)));
        } else if (queue == null) {
            call.result().complete(apply(new Waiting(call, model.tokens())));
        } else {
            queue.add(Optional.of(new Waiting(call, model.tokens())));
        }
    }

    /** Lets a request make up to this many calls, and waits until it has made the next one or has ended. */
    private void proceed(Exchange exchange, int calls, Duration patience) throws InterruptedException {
        var queue = queues.get(exchange);
        for (int made = 0; queue != null; made++) {
            Optional<Waiting> next = queue.poll(patience.toMillis(), TimeUnit.MILLISECONDS);
            if (next == null) {
                return;
            }
            if (next.isEmpty()) {
                queues.remove(exchange);
                return;
            }
            if (made == calls) {
                queue.addFirst(next);
                return;
            }
            StoreGate.OWNER.set(exchange); // the result may start the next operation of a batch on this thread
            respond(exchange, next.get());
            StoreGate.OWNER.remove();
        }
    }

    private void respond(Exchange exchange, Waiting waiting) {
        StoreGate.Call call = waiting.call;
        exchange.writes += call.written().isEmpty() ? 0 : 1;
        int due = exchange.step.call();
        boolean isDue = due < 0 ? exchange.writes >= -due : exchange.calls++ >= due;
        Fault fault = isDue && isAffected(exchange, call) ? exchange.step.fault() : Fault.NONE;
        exchange.hasMetFault |= fault != Fault.NONE;
        if (fault == Fault.STOP) {
            call.result().completeExceptionally(new Problem(Problem.Kind.INTERNAL, "the gateway has stopped"));
            return;
        }
        call.result().complete(switch (fault) {
            case NO_QUORUM -> new NotApplied(new FailureCause.NoMajority(List.of("other")));
            case DISK_FULL -> new NotApplied(NotApplied.Reason.STORAGE_FULL);
            case UNKNOWN -> unknown(apply(waiting));
            case NONE, STOP -> apply(waiting);
        });
    }

    private static boolean isAffected(Exchange exchange, StoreGate.Call call) {
        return switch (exchange.step.fault()) {
            case NONE, STOP -> true;
            case NO_QUORUM -> !exchange.hasMetFault;
            case DISK_FULL -> !call.written().isEmpty() && !call.isDelete();
            case UNKNOWN -> !call.written().isEmpty() && !exchange.hasMetFault;
        };
    }

    private static Object unknown(Object outcome) {
        if (outcome instanceof Committed) {
            return new TransactionOutcome.Unknown();
        }
        return outcome instanceof Written written
                ? new OutcomeUnknown(written.applied().version(), OpId.once(0), OutcomeUnknown.Cause.TIMEOUT)
                : outcome;
    }

    private Object apply(Waiting waiting) {
        StoreGate.Call call = waiting.call;
        if (call.written().isEmpty()) {
            return call.run().get();
        }
        synchronized (model) {
            noting(() -> call.written().forEach(model::reconcile));
            Object outcome = call.run().get();
            Optional<Version> version = switch (outcome) {
                case Written written -> Optional.of(written.applied().version());
                case Committed committed -> TransactionRules.versionOf(committed, call.written());
                default -> Optional.empty();
            };
            version.ifPresent(each -> call.written()
                    .forEach(key -> noting(() -> model.written(call.owner(), key, each.text(), waiting.tokens))));
            return outcome;
        }
    }

    /** Keeps the first violation, and lets the open requests finish, so that the node can be used again. */
    private void noting(Runnable check) {
        try {
            if (violation == null) {
                check.run();
            }
        } catch (Violation found) {
            violation = found;
        }
    }
}
