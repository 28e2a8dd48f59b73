package io.kadmos.testing.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.Attempt.Action;
import io.kadmos.simulation.checkers.Attempt.Condition;
import io.kadmos.simulation.checkers.Attempt.Outcome;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.load.KeyValueClient.Gateway;

/**
 * Clients that run operations sequentially through any running node, ready or not (or through any stopped node, if none
 * is running). They retry through another node with the same idempotency key until they have a result. Some keys are
 * shared by all clients; others are written once, and their acknowledged values must persist.
 */
public final class Load implements AutoCloseable {

    private static final int CLIENTS = 4;
    private static final int MAX_THOUGHT_MILLIS = 40;
    /** The full load would take most of the CPU from a JVM that starts. */
    private static final int MAX_THOUGHT_DURING_START_MILLIS = 400;
    private static final int MAX_BACKOFF_MILLIS = 200;
    private static final int ONCE_PERCENT = 15;
    private static final int REPEATED_ONE_IN = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Supplier<List<Gateway>> gateways;
    private final BooleanSupplier isNodeStarting;
    private final String prefix;
    private final ObservedHistory history = new ObservedHistory();
    private final Pauses pauses = new Pauses(System.nanoTime());
    private final KeyValueClient client = new KeyValueClient(history, pauses);
    private final SharedKeys shared;
    /** The versions that clients saw last, for use in conditional writes. */
    private final Map<String, Version> seen = new ConcurrentHashMap<>();
    /** The acknowledged versions of the write-once keys. */
    private final Map<String, Version> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger acknowledgedWrites = new AtomicInteger();
    private final AtomicInteger names = new AtomicInteger();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean isStopping;

    /** Sends nothing until {@link #start}. The prefix separates this load's keys from those of other loads. */
    public Load(ProcessCluster cluster, String prefix) {
        this(() -> gatewaysOf(cluster), () -> cluster.nodes().stream().anyMatch(ProcessNode::isStarting), prefix);
    }

    /** The same, through whichever gateways the supplier returns at the time of an attempt. */
    public Load(Supplier<List<Gateway>> gateways, String prefix) {
        this(gateways, () -> false, prefix);
    }

    private Load(Supplier<List<Gateway>> gateways, BooleanSupplier isNodeStarting, String prefix) {
        this.gateways = gateways;
        this.isNodeStarting = isNodeStarting;
        this.prefix = prefix;
        this.shared = new SharedKeys(prefix, history);
    }

    public void start() {
        for (int i = 0; i < CLIENTS; i++) {
            RandomGenerator random = new SplittableRandom(i);
            clients.add(threads.submit(() -> {
                while (!isStopping) {
                    next(random);
                    Thread.sleep(random.nextInt(isNodeStarting.getAsBoolean()
                            ? MAX_THOUGHT_DURING_START_MILLIS
                            : MAX_THOUGHT_MILLIS));
                }
                return null;
            }));
        }
    }

    /** Stops the clients after their current operations. */
    public void stop() throws InterruptedException {
        isStopping = true;
        for (Future<?> each : clients) {
            try {
                each.get();
            } catch (ExecutionException e) {
                throw new AssertionError("a client broke: " + e.getCause(), e.getCause());
            }
        }
    }

    @Override
    public void close() {
        isStopping = true;
        threads.shutdownNow();
        client.close();
    }

    public ObservedHistory history() {
        return history;
    }

    Pauses pauses() {
        return pauses;
    }

    /** The number of attempts without a definite result, by cause. */
    public Map<String, Integer> unanswered() {
        return new TreeMap<>(client.unanswered());
    }

    /** The number of acknowledged writes. */
    public int acknowledgedWrites() {
        return acknowledgedWrites.get();
    }

    /** Reads every key again. Returns the acknowledged write-once keys that are missing or have changed. */
    public List<String> lost() throws InterruptedException {
        List<String> lost = new ArrayList<>();
        RandomGenerator random = new SplittableRandom(CLIENTS);
        for (String key : history.keys()) {
            Outcome outcome = untilAnswered(key, new Action.Get(), random);
            Version expected = acknowledged.get(key);
            boolean isThere = outcome instanceof Outcome.Found(_, var version) && version.equals(expected);
            if (expected != null && !isThere) {
                lost.add(key + " " + expected.text() + " but " + outcome);
            }
        }
        return lost;
    }

    private void next(RandomGenerator random) throws InterruptedException {
        OpId op = new OpId(prefix.hashCode(), names.incrementAndGet());
        if (random.nextInt(100) < ONCE_PERCENT) {
            String key = prefix + "once-" + op.low();
            Action action = new Action.Put(op, new Condition.Absent(), Attempt.NEVER);
            if (untilAnswered(key, action, random) instanceof Outcome.Written(var version, _)) {
                acknowledged.put(key, version);
            }
        } else {
            String key = shared.draw(random);
            Action action = draw(key, op, random);
            untilAnswered(key, action, random);
            if (!(action instanceof Action.Get) && random.nextInt(REPEATED_ONE_IN) == 0) {
                untilAnswered(key, action, random);
            }
        }
    }

    private Action draw(String key, OpId op, RandomGenerator random) {
        Version version = seen.get(key);
        Condition match = version == null ? new Condition.Absent() : new Condition.Match(version);
        return switch (random.nextInt(12)) {
            case 0 -> new Action.Delete(op, new Condition.None());
            case 1 -> new Action.Delete(op, match);
            case 2 -> new Action.Put(op, new Condition.Absent(), Attempt.NEVER);
            case 3 -> new Action.Put(op, new Condition.MatchAny(), Attempt.NEVER);
            case 4, 5 -> new Action.Put(op, match, Attempt.NEVER);
            case 6, 7 -> new Action.Put(op, new Condition.None(), Attempt.NEVER);
            default -> new Action.Get();
        };
    }

    private Outcome untilAnswered(String key, Action action, RandomGenerator random) throws InterruptedException {
        long calledAt = System.nanoTime();
        Outcome outcome = client.attempt(drawGateway(random), key, action);
        while (!KeyValueClient.identifiesItself(outcome)) {
            if (System.nanoTime() - calledAt > TIMEOUT.toNanos()) {
                throw new AssertionError(action + " of " + key + " has no answer after " + TIMEOUT);
            }
            Thread.sleep(random.nextInt(MAX_BACKOFF_MILLIS));
            outcome = client.attempt(drawGateway(random), key, action);
        }
        pauses.operationEnded(calledAt, System.nanoTime());
        remember(key, outcome);
        return outcome;
    }

    private void remember(String key, Outcome outcome) {
        switch (outcome) {
            case Outcome.Found(_, var version) -> seen.put(key, version);
            case Outcome.Written(var version, _) -> {
                seen.put(key, version);
                acknowledgedWrites.incrementAndGet();
            }
            case Outcome.Failed(var current) -> current.ifPresent(version -> seen.put(key, version));
            case Outcome.Removed() -> acknowledgedWrites.incrementAndGet();
            case Outcome.Nothing _, Outcome.Unknown _, Outcome.NeverHappened _ -> {}
        }
    }

    private Gateway drawGateway(RandomGenerator random) {
        List<Gateway> known = gateways.get();
        return known.get(random.nextInt(known.size()));
    }

    private static List<Gateway> gatewaysOf(ProcessCluster cluster) {
        List<ProcessNode> running = cluster.running();
        return (running.isEmpty() ? cluster.nodes() : running).stream().<Gateway>map(node -> node::request).toList();
    }
}
