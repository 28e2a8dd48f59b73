package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.UploadHandle;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.Attempt.Action;
import io.kadmos.simulation.checkers.Attempt.Condition;
import io.kadmos.simulation.checkers.Attempt.Outcome;
import io.kadmos.simulation.checkers.History;
import io.kadmos.simulation.checkers.History.Ongoing;
import io.kadmos.simulation.checkers.LinearizabilityChecker;
import io.kadmos.simulation.checkers.Values;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * Clients that read and write a few hot keys and some cold keys through arbitrary nodes, one request at a time. They
 * retry a write with the same operation ID when its outcome is unknown.
 */
public final class Workload {

    private static final int HOT_KEYS = 2;
    private static final int COLD_KEYS = 12;
    /** Reserves attempts for the final reads. */
    private static final int MAX_ATTEMPTS_PER_KEY = LinearizabilityChecker.MAX_ATTEMPTS - 60;
    private static final long MAX_THOUGHT_NANOS = 150_000_000L;
    private static final int MAX_RETRIES = 3;
    private static final int MAX_BATCH_LINES = 4;
    /** This window plus the longest pause and the longest timeout is shorter than the time tombstones are kept. */
    private static final long RETRY_WINDOW_NANOS = 9_000_000_000L;
    private static final int LATE_RETRY_ONE_IN = 8;
    private static final int MAX_TTL_MILLIS = 8_000;

    private final World world;
    private final Cluster cluster;
    private final SimulationOptions options;
    private final RandomGenerator random;
    private final History history;
    private final Values values;
    private final SimulatedGateway gateway;
    private final List<Key> keys = new ArrayList<>();
    private final Map<Key, Integer> attempts = new HashMap<>();
    /** The versions that clients have seen and may use in a condition. */
    private final Map<Key, Version> lastSeen = new HashMap<>();
    private final Set<Key> written = new HashSet<>();
    /** Keys that may no longer have a value, because a delete or a write with a TTL has begun. */
    private final Set<Key> ending = new HashSet<>();
    private final RandomGenerator lister;
    private final RandomGenerator importer;
    private final RandomGenerator batcher;
    private final boolean isLister;
    private final boolean sendsBatches;
    private int left;
    private int busyClients;

    public Workload(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.options = options;
        this.random = world.fork();
        this.history = new History(world.scheduler());
        this.values = new Values(world.fork(), options.bigValues());
        this.gateway = new SimulatedGateway(world, cluster, options, history, values);
        for (int i = 0; i < HOT_KEYS + COLD_KEYS; i++) {
            keys.add(Key.of("key-" + i + "-" + options.seed()));
        }
        this.left = options.attempts();
        // A separate generator, so that seeds keep their other random choices.
        this.lister = new SplittableRandom(options.seed() ^ 0x6c697374L);
        this.importer = new SplittableRandom(options.seed() ^ 0x67726f7570L);
        this.batcher = new SplittableRandom(options.seed() ^ 0x6261746368L);
        this.isLister = lister.nextInt(4) == 0;
        this.sendsBatches = batcher.nextBoolean();
    }

    public History history() {
        return history;
    }

    /** The keys that clients use. */
    public List<Key> keys() {
        return keys;
    }

    public SimulatedGateway gateway() {
        return gateway;
    }

    Values values() {
        return values;
    }

    /** Another client may remove the value of a key. */
    void mayEnd(Key key) {
        ending.add(key);
    }

    /** Starts all clients. */
    public void start() {
        busyClients = options.clients();
        for (int client = 0; client < options.clients(); client++) {
            think(this::next);
        }
    }

    /** Whether all clients have finished. */
    public boolean isDone() {
        return busyClients == 0;
    }

    /** Stops clients from starting new operations. */
    public void stop() {
        left = 0;
        gateway.large().hurry();
    }

    private void think(Runnable then) {
        world.scheduler().after(random.nextLong(MAX_THOUGHT_NANOS), then);
    }

    private void next() {
        if (left <= 0) {
            busyClients--;
            return;
        }
        left--;
        if (isLister && lister.nextInt(8) == 0) {
            lookForKey();
        }
        Key key = drawKey();
        if (random.nextInt(100) < 40) {
            gateway.read(drawMachine(), key, drawTimeout(), outcome -> {
                remember(key, outcome);
                think(this::next);
            });
        } else if (random.nextInt(100) < 3) {
            gateway.peek(drawMachine(), key, drawTimeout());
            think(this::next);
        } else {
            Machine batchGateway = sendsBatches && batcher.nextInt(3) == 0 ? drawMachine() : null;
            for (int more = batchGateway == null ? 0 : batcher.nextInt(MAX_BATCH_LINES); more > 0; more--) {
                left--;
                busyClients++;
                write(drawPlan(drawKey(), batchGateway), 0, () -> busyClients--);
            }
            write(drawPlan(key, batchGateway), 0, () -> think(this::next));
        }
    }

    private Plan drawPlan(Key key, @Nullable Machine batchGateway) {
        boolean isKeyed = random.nextInt(4) > 0;
        OpId op = isKeyed ? new OpId(1, random.nextLong()) : OpId.once(random.nextLong());
        return new Plan(key, op, drawCondition(key), random.nextInt(5) == 0, drawTtl(),
                world.scheduler().nowNanos() + RETRY_WINDOW_NANOS, batchGateway);
    }

    /** Lists the slot of a key. A key that existed before, and cannot have been removed, must be on the page. */
    private void lookForKey() {
        List<Machine> serving = cluster.machines().stream().filter(Machine::isServing).toList();
        List<Key> there = keys.stream().filter(written::contains).filter(key -> !ending.contains(key)).toList();
        if (!serving.isEmpty() && !there.isEmpty()) {
            Key key = there.get(lister.nextInt(there.size()));
            gateway.list(serving.get(lister.nextInt(serving.size())), key, () -> !ending.contains(key));
        }
    }

    /**
     * The parameters of a write, which are the same for all its retries.
     *
     * @param batchGateway the machine that gets the first attempts of all lines of its batch; null for a single write
     */
    private record Plan(Key key, OpId op, Condition condition, boolean deletes, @Nullable Duration ttl,
            long retriedUntil, @Nullable Machine batchGateway) {}

    private void write(Plan plan, int retries, Runnable then) {
        if (plan.deletes() || plan.ttl() != null) {
            ending.add(plan.key());
        }
        int number = history.nextNumber();
        long ttlNanos = plan.ttl() == null ? Attempt.NEVER : plan.ttl().toNanos();
        Action action = plan.deletes()
                ? new Action.Delete(plan.op(), plan.condition())
                : new Action.Put(plan.op(), plan.condition(), ttlNanos);
        Effect change = plan.deletes() ? new Effect.Delete() : new Effect.Put(values.draw(number), plan.ttl());
        Mutation mutation = new Mutation(plan.op(), conditions(plan.condition()), change);
        send(plan, retries > 0, () -> history.begin(number, plan.key(), action), mutation, outcome -> {
            remember(plan.key(), outcome);
            if (outcome instanceof Outcome.Written) {
                written.add(plan.key());
            }
            long left = plan.retriedUntil() - world.scheduler().nowNanos();
            if (!plan.op().isKeyed() || retries >= MAX_RETRIES || left <= 0) {
                then.run();
            } else if (triesAgain(outcome)) {
                think(() -> write(plan, retries + 1, then));
            } else {
                comeBack(plan, left);
                then.run();
            }
        });
    }

    /**
     * Sends a write directly or as an upload. The attempt of an upload begins with its commit, since the earlier steps
     * must have no effect on the key.
     */
    private void send(Plan plan, boolean isRetry, Supplier<Ongoing> attempt, Mutation mutation,
            Consumer<Outcome> done) {
        Machine through = isRetry || plan.batchGateway() == null ? drawMachine() : plan.batchGateway();
        Duration timeout = drawTimeout();
        if (!(mutation.effect() instanceof Effect.Put(var body, _)) || !gateway.large().choosesUpload(through, body)) {
            if (plan.batchGateway() != null) {
                gateway.writeInBatch(through, attempt.get(), mutation, timeout, done);
            } else if (!isRetry && mayBeNew(plan) && importer.nextInt(3) == 0) {
                gateway.writeInGroup(through, attempt.get(), mutation, timeout, done);
            } else {
                gateway.write(through, attempt.get(), mutation, timeout, done);
            }
            return;
        }
        gateway.large().upload(through, plan.key(), body, upload -> {
            if (upload.isPresent() && (!isRetry || world.scheduler().nowNanos() < plan.retriedUntil())) {
                gateway.commit(through, attempt.get(), upload.get(), mutation, timeout, done);
            } else {
                upload.ifPresent(UploadHandle::close);
                done.accept(new Outcome.NeverHappened());
            }
        });
    }

    /** Whether a write is a keyed put of a key to which no write has been acknowledged, like one of an import. */
    private boolean mayBeNew(Plan plan) {
        return plan.op().isKeyed() && !plan.deletes() && !written.contains(plan.key());
    }

    /** A client retries after an unknown outcome, and occasionally as if the gateway's response had been lost. */
    private boolean triesAgain(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Unknown _ -> random.nextInt(4) > 0;
            case Outcome.NeverHappened _ -> random.nextInt(3) == 0;
            default -> random.nextInt(12) == 0;
        };
    }

    /** Occasionally retries a write once more, after many other writes have followed it. */
    private void comeBack(Plan plan, long left) {
        if (random.nextInt(LATE_RETRY_ONE_IN) == 0) {
            busyClients++;
            world.scheduler().after(random.nextLong(left), () -> write(plan, MAX_RETRIES, () -> busyClients--));
        }
    }

    private void remember(Key key, Outcome outcome) {
        switch (outcome) {
            case Outcome.Found(_, var version) -> lastSeen.put(key, version);
            case Outcome.Written(var version, _) -> lastSeen.put(key, version);
            case Outcome.Failed(var current) -> current.ifPresent(version -> lastSeen.put(key, version));
            case Outcome.Nothing _, Outcome.Removed _, Outcome.Unknown _, Outcome.NeverHappened _ -> {}
        }
    }

    private Key drawKey() {
        int index = random.nextInt(10) < 6 ? random.nextInt(HOT_KEYS) : random.nextInt(keys.size());
        Key key = keys.get(index);
        while (attempts.getOrDefault(key, 0) >= MAX_ATTEMPTS_PER_KEY) {
            index = (index + 1) % keys.size();
            key = keys.get(index);
        }
        attempts.merge(key, 1, Integer::sum);
        return key;
    }

    /** Picks a serving machine, if there is one; a client that reaches a dead machine soon tries another. */
    private Machine drawMachine() {
        List<Machine> serving = cluster.machines().stream().filter(Machine::isServing).toList();
        List<Machine> all = serving.isEmpty() ? cluster.machines() : serving;
        return all.get(random.nextInt(all.size()));
    }

    private Duration drawTimeout() {
        return Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(100, 1_000) : random.nextInt(1_000, 5_000));
    }

    private @Nullable Duration drawTtl() {
        return random.nextInt(6) == 0 ? Duration.ofMillis(random.nextInt(1, MAX_TTL_MILLIS)) : null;
    }

    private Condition drawCondition(Key key) {
        Version seen = lastSeen.get(key);
        return switch (random.nextInt(12)) {
            case 0, 1 -> new Condition.Absent();
            case 2 -> new Condition.MatchAny();
            case 3, 4 -> seen == null ? new Condition.None() : new Condition.Match(seen);
            case 5 -> seen == null ? new Condition.None() : new Condition.NoMatch(seen);
            default -> new Condition.None();
        };
    }

    private static Conditions conditions(Condition condition) {
        return switch (condition) {
            case Condition.None() -> Conditions.NONE;
            case Condition.Match(var version) -> new Conditions(oneOf(version), null);
            case Condition.MatchAny() -> new Conditions(new Tags.Any(), null);
            case Condition.NoMatch(var version) -> new Conditions(null, oneOf(version));
            case Condition.Absent() -> new Conditions(null, new Tags.Any());
        };
    }

    private static Tags oneOf(Version version) {
        return new Tags.OneOf(Set.of(version));
    }
}
