package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.Values;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.faults.Fault;
import io.kadmos.simulation.runtime.World;

/**
 * Clients that mix transactions with single reads and writes of a few accounts, which never lose their values. Some
 * transactions also read, write or delete keys of the {@link Workload}, with its TTLs, uploads, retries, listings and
 * subscribers. Others are guarded by the lease of a lock, which the clients renew and take from each other. In some
 * runs, a crowd of clients hardly pauses, so that requests wait in the queues of their gateways.
 * {@link TransactionHistory} judges what they see.
 */
public final class TransactionClients {

    private static final int ACCOUNTS = 4;
    private static final int LOCKS = 2;
    private static final int CLIENTS = 3;
    private static final int REQUESTS = 60;
    private static final int CROWD = 15;
    private static final int REQUESTS_OF_A_CROWD = 300;
    private static final int SEEDS_PER_CROWD = 16;
    /** With its other attempts, a key of the workload stays below the limit of the linearizability checker. */
    private static final int MAX_USES_PER_SHARED_KEY = 20;
    private static final int MAX_RETRIES = 2;
    private static final long MAX_THOUGHT_NANOS = 300_000_000L;
    private static final long MAX_REVIEW_NANOS = 200_000_000L;
    private static final long MAX_PAUSE_OF_A_CROWD_NANOS = 5_000_000L;

    private final World world;
    private final Cluster cluster;
    private final Workload workload;
    private final RandomGenerator random;
    private final TransactionHistory history;
    private final List<Key> accounts;
    private final List<Key> locks;
    private final Map<Key, Integer> uses = new HashMap<>();
    /** A clock that jumps ahead expires the stored results. */
    private final boolean retries;
    private final boolean isCrowded;
    private int left;
    private int busyClients;

    public TransactionClients(World world, Cluster cluster, Workload workload, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.workload = workload;
        this.random = new SplittableRandom(options.seed() ^ 0x74786eL);
        this.accounts = IntStream.range(0, ACCOUNTS).mapToObj(i -> Key.of("account-" + i + "-" + options.seed()))
                .toList();
        this.locks = IntStream.range(0, LOCKS).mapToObj(i -> Key.of("lock-" + i + "-" + options.seed())).toList();
        this.history = new TransactionHistory(world, cluster, workload,
                Stream.concat(accounts.stream(), locks.stream()).toList());
        this.retries = !options.has(Fault.HOUR_STEPS) && !options.has(Fault.CLOCK_JUMPS);
        this.isCrowded = options.seed() % SEEDS_PER_CROWD == 0;
        this.left = isCrowded ? REQUESTS_OF_A_CROWD : random.nextBoolean() ? REQUESTS : 0;
    }

    /** Makes the clients run whatever the seed is, and for longer. */
    public void insist() {
        left = Math.max(left, 2 * REQUESTS);
    }

    public void start() {
        busyClients = isCrowded ? CROWD : CLIENTS;
        for (int i = 0; i < busyClients; i++) {
            think(this::next);
        }
    }

    public boolean isDone() {
        return busyClients == 0;
    }

    public void stop() {
        left = 0;
    }

    public TransactionHistory history() {
        return history;
    }

    private void think(Runnable then) {
        world.scheduler().after(random.nextLong(isCrowded ? MAX_PAUSE_OF_A_CROWD_NANOS : MAX_THOUGHT_NANOS),
                then);
    }

    private void next() {
        if (left <= 0) {
            busyClients--;
            return;
        }
        left--;
        Optional<Machine> through = drawMachine();
        Runnable again = () -> think(this::next);
        int kind = random.nextInt(10);
        if (through.isEmpty()) {
            again.run();
        } else if (random.nextInt(8) == 0) {
            takeOrRenew(through.get(), drawLock(), again);
        } else if (kind < 2) {
            read(through.get(), drawAccount(), drawTimeout(), _ -> again.run());
        } else if (kind < (isCrowded ? 7 : 4)) {
            write(through.get(), put(drawAccount(), null), again);
        } else {
            transact(through.get(), history.begin(drawTransaction()), 0, again);
        }
    }

    /** Reads every account after the faults have ended, so that a write that was lost is noticed. */
    public void readAll(Consumer<Key> unreadable) {
        if (history.isEmpty()) {
            return;
        }
        accounts.forEach(
                key -> drawMachine().ifPresent(through -> read(through, key, Duration.ofSeconds(30), isRead -> {
                    if (!isRead) {
                        unreadable.accept(key);
                    }
                })));
    }

    private void read(Machine through, Key key, Duration timeout, Consumer<Boolean> done) {
        long calledAt = world.scheduler().nowNanos();
        call(through, node -> node.get(key, Consistency.LINEARIZABLE, Call.within(timeout)), outcome -> {
            if (outcome instanceof Read(var value)) {
                history.read(calledAt, key, value);
            }
            done.accept(outcome instanceof Read);
        });
    }

    /** A new holder reads an account at once, as it would to continue the work of its predecessor. */
    private void takeOrRenew(Machine through, Key lock, Runnable done) {
        if (history.lastSeen(lock).isEmpty() || random.nextBoolean()) {
            write(through, acquisition(lock), () -> drawMachine()
                    .ifPresentOrElse(other -> read(other, drawAccount(), drawTimeout(), _ -> done.run()), done));
            return;
        }
        Mutation renewal = new Mutation(OpId.once(random.nextLong()), new Conditions(new Conditions.Tags.Any(), null),
                new Mutation.Effect.Update(present -> new Mutation.Next.Value(Objects.requireNonNull(present)), null));
        call(through, node -> node.write(lock, renewal, Call.within(drawTimeout())), _ -> done.run());
    }

    private Step.Put acquisition(Key lock) {
        return new Step.Put(lock, workload.values().drawLock(workload.history().nextNumber()), null, false);
    }

    private void write(Machine through, Step.Put put, Runnable done) {
        Key key = put.key();
        List<Comparison> condition = random.nextBoolean() ? List.of(unchanged(key)) : List.of();
        TransactionHistory.Pending pending = history.begin(new Transaction(condition, List.of(put), List.of(), null));
        Mutation mutation = new Mutation(OpId.once(random.nextLong()),
                condition.isEmpty() ? Conditions.NONE : condition.getFirst().conditions(),
                new Mutation.Effect.Put(put.body(), null));
        call(through, node -> node.write(key, mutation, Call.within(drawTimeout())), outcome -> {
            pending.endSingle(outcome);
            done.run();
        });
    }

    private void transact(Machine through, TransactionHistory.Pending pending, int retry, Runnable done) {
        call(through, node -> node.transact(pending.transaction(), drawReview(), Call.within(drawTimeout())),
                outcome -> {
                    boolean isOpen = pending.end(outcome);
                    if (isOpen && pending.transaction().retry() != null && retry < MAX_RETRIES) {
                        think(() -> drawMachine().ifPresentOrElse(other -> transact(other, pending, retry + 1, done),
                                done));
                    } else {
                        done.run();
                    }
                });
    }

    /** A slow review widens the gap between the read of a guard and the commit. */
    private Review drawReview() {
        long delay = random.nextLong(MAX_REVIEW_NANOS);
        return isCrowded || random.nextInt(4) > 0
                ? Review.NONE
                : (draft, done) -> world.scheduler().after(delay, () -> Review.NONE.check(draft, done));
    }

    /** Reports the first of the outcome and, as null, a broken connection. */
    private <T> void call(Machine through, Function<Node, CompletableFuture<T>> request, Consumer<@Nullable T> done) {
        CompletableFuture<T> first = new CompletableFuture<>();
        through.connect(() -> first.complete(null));
        var _ = request.apply(through.node().orElseThrow()).whenComplete((outcome, thrown) -> {
            if (thrown != null) {
                world.bug("a client of transactions", thrown);
            }
            first.complete(outcome);
        });
        var _ = first.thenAccept(done).whenComplete((_, thrown) -> {
            if (thrown != null) {
                world.bug("the history of transactions", thrown);
            }
        });
    }

    private Transaction drawTransaction() {
        List<Comparison> comparisons = new ArrayList<>();
        List<Step> then = new ArrayList<>();
        List<Step> otherwise = new ArrayList<>();
        boolean writes = random.nextInt(5) > 0;
        for (Key key : accounts) {
            int use = random.nextInt(8);
            if (use == 0) {
                comparisons.add(unchanged(key));
                otherwise.add(new Step.Get(key));
            }
            if (use >= 1 && use <= 4) {
                then.add(new Step.Get(key));
            }
            if (use >= 3 && use <= 5 && writes) {
                then.add(put(key, null));
            }
        }
        for (Key lock : locks) {
            if (history.lastSeen(lock).isPresent() && random.nextInt(3) == 0) {
                comparisons.add(new Comparison(lock, Conditions.NONE, Values.leaseOf(history.lastWriter(lock))));
                otherwise.add(new Step.Get(lock));
            }
        }
        if (writes && random.nextInt(8) == 0) {
            then.add(acquisition(drawLock()));
        }
        drawSharedKey().ifPresent(key -> then.add(drawStep(key)));
        if (then.isEmpty()) {
            then.add(new Step.Get(drawAccount()));
        }
        boolean isKeyed = retries && random.nextInt(3) == 0;
        return new Transaction(comparisons, then, otherwise, isKeyed ? new OpId(1, random.nextLong()) : null);
    }

    private Optional<Key> drawSharedKey() {
        List<Key> keys = workload.keys();
        Key key = keys.get(random.nextInt(random.nextBoolean() ? 2 : keys.size()));
        return random.nextInt(3) > 0 && uses.merge(key, 1, Integer::sum) <= MAX_USES_PER_SHARED_KEY
                ? Optional.of(key)
                : Optional.empty();
    }

    private Step drawStep(Key shared) {
        int kind = random.nextInt(6);
        if (kind < 2) {
            workload.mayEnd(shared);
        }
        return switch (kind) {
            case 0 -> new Step.Delete(shared);
            case 1 -> put(shared, Duration.ofMillis(random.nextInt(1, 2_000)));
            case 2 -> new Step.Get(shared);
            default -> put(shared, null);
        };
    }

    private Step.Put put(Key key, @Nullable Duration timeToLive) {
        return new Step.Put(key, workload.values().draw(workload.history().nextNumber(), Transaction.MAX_BYTES / 8),
                timeToLive, false);
    }

    private Comparison unchanged(Key key) {
        return new Comparison(key, Conditions.NONE.andUnchanged(history.lastSeen(key)));
    }

    private Key drawLock() {
        return locks.get(random.nextInt(LOCKS));
    }

    private Key drawAccount() {
        return accounts.get(random.nextInt(isCrowded ? 1 : ACCOUNTS));
    }

    private Optional<Machine> drawMachine() {
        List<Machine> able = cluster.machines().stream()
                .filter(Machine::isServing)
                .toList();
        return able.isEmpty() ? Optional.empty() : Optional.of(able.get(random.nextInt(able.size())));
    }

    private Duration drawTimeout() {
        return Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(10, 300) : random.nextInt(1_000, 5_000));
    }
}
