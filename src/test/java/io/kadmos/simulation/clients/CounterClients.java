package io.kadmos.simulation.clients;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * Clients that increment one counter key through arbitrary nodes. They often send several increments at once, which the
 * node may batch. Each returned number must be unique and must increase over time, and the same holds for the fencing
 * token (protocol.md R20). At the end, each increment must have been counted once. Half of these runs send
 * most increments with an Idempotency-Key, and repeat them through other nodes (protocol.md R19, R29, R30).
 */
public final class CounterClients {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long MAX_THOUGHT_NANOS = 400_000_000L;
    private static final int CLIENTS = 3;
    private static final int MAX_CONCURRENT_UPDATES = 4;
    /** More than one round can apply. */
    private static final int MAX_CONCURRENT_KEYED_UPDATES = 12;
    private static final long SOON_NANOS = 10_000_000L;
    private static final long LATE_NANOS = 2_000_000_000L;

    private final World world;
    private final Cluster cluster;
    private final Key key;
    private final RandomGenerator random;
    private final List<Counted> counted = new ArrayList<>();
    private final boolean isActive;
    private final boolean isKeyed;
    private final int mostAtOnce;
    private final Map<OpId, Version> acknowledged = new HashMap<>();
    /** The increments with an attempt that was acknowledged, or whose outcome is unknown. */
    private final Set<OpId> possible = new HashSet<>();
    private final Mutation.Function one = new One();
    private boolean stopped;

    /** An acknowledged increment. */
    private record Counted(long calledAt, long endedAt, long number, long fence) {}

    public CounterClients(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.key = Key.of("counter-" + options.seed());
        this.random = new SplittableRandom(options.seed() ^ 0x636f756e74L);
        this.isActive = random.nextInt(4) == 0;
        this.isKeyed = random.nextBoolean();
        int keyedAtOnce = random.nextBoolean() ? 1 : MAX_CONCURRENT_KEYED_UPDATES;
        this.mostAtOnce = isKeyed ? keyedAtOnce : MAX_CONCURRENT_UPDATES;
    }

    public void start() {
        for (int i = 0; isActive && i < CLIENTS; i++) {
            think();
        }
    }

    public void stop() {
        stopped = true;
    }

    /** Adds one. */
    private static final class One implements Mutation.Function {

        @Override
        public Next apply(@Nullable Body present) {
            long number = present == null ? 1 : number(present) + 1;
            return new Next.Value(new Body("text/plain", Bytes.wrap(Long.toString(number).getBytes(
                    StandardCharsets.US_ASCII))));
        }

        @Override
        public boolean isSmall() {
            return true;
        }
    }

    private void think() {
        world.scheduler().after(random.nextLong(MAX_THOUGHT_NANOS), () -> {
            if (!stopped) {
                add();
            }
        });
    }

    private void add() {
        List<Machine> serving = cluster.machines().stream().filter(Machine::isServing).toList();
        if (serving.isEmpty()) {
            think();
            return;
        }
        Machine through = serving.get(random.nextInt(serving.size()));
        int left = random.nextInt(mostAtOnce);
        for (int i = 0; i < left; i++) {
            add(through, () -> {});
        }
        add(through, this::think);
    }

    private void add(Machine through, Runnable next) {
        OpId op = new OpId(isKeyed && random.nextInt(10) > 0 ? 1 : 0, random.nextLong());
        add(through, op, next);
        if (op.isKeyed() && random.nextBoolean()) {
            world.scheduler().after(random.nextLong(random.nextBoolean() ? SOON_NANOS : LATE_NANOS), () -> repeat(op));
        }
    }

    private void repeat(OpId op) {
        List<Machine> serving = cluster.machines().stream().filter(Machine::isServing).toList();
        if (!stopped && !serving.isEmpty()) {
            add(serving.get(random.nextInt(serving.size())), op, () -> {});
        }
    }

    private void add(Machine through, OpId op, Runnable next) {
        long calledAt = world.scheduler().nowNanos();
        boolean[] ended = new boolean[1];
        through.connect(() -> end(ended, () -> possible.add(op), next));
        Mutation addition = new Mutation(op, Conditions.NONE, new Effect.Update(one, null));
        through.node().ifPresent(node -> {
            var _ = node.write(key, addition, Call.within(TIMEOUT)).whenComplete((outcome, thrown) -> {
                if (thrown != null) {
                    world.bug("counting", thrown);
                }
                end(ended, () -> ended(op, calledAt, outcome), next);
            });
        });
    }

    /** Only the first outcome counts: a client whose connection is closed receives no other. */
    private void end(boolean[] ended, Runnable outcome, Runnable next) {
        if (!ended[0]) {
            ended[0] = true;
            outcome.run();
            next.run();
        }
    }

    private void ended(OpId op, long calledAt, @Nullable WriteOutcome outcome) {
        if (!(outcome instanceof NotApplied)) {
            possible.add(op);
        }
        if (!(outcome instanceof Written(Applied applied, _, _))) {
            return;
        }
        if (!acknowledged.computeIfAbsent(op, _ -> applied.version()).equals(applied.version())) {
            world.findings().add(key, "an addition is applied twice: " + op);
        }
        if (applied.isReplay()) {
            return;
        }
        if (applied.value() == null) {
            world.findings().add(key, "an addition is not told its sum: " + outcome);
        } else {
            counted.add(new Counted(calledAt, world.scheduler().nowNanos(), number(applied.value()),
                    applied.fence().orElseThrow()));
        }
    }

    private static long number(Body body) {
        return Long.parseLong(new String(body.value().array(), StandardCharsets.US_ASCII));
    }

    /** Reads the counter after all faults are healed, and checks the responses that the clients received. */
    public void judge(Machine through) {
        if (!counted.isEmpty()) {
            through.node().ifPresent(node -> {
                var _ = node.get(key, io.kadmos.dht.node.Consistency.LINEARIZABLE, Call.within(TIMEOUT))
                        .thenAccept(this::judge);
            });
        }
    }

    private void judge(ReadOutcome outcome) {
        if (outcome instanceof Read(var value)) {
            long last = value.map(found -> number(found.body())).orElse(0L);
            if (last < acknowledged.size() || last > possible.size()) {
                world.findings().add(key, "counts to " + last + " after " + acknowledged.size() + " additions and "
                        + (possible.size() - acknowledged.size()) + " of unknown outcome");
            }
        }
        for (int i = 0; i < counted.size(); i++) {
            for (Counted later : counted.subList(i + 1, counted.size())) {
                compare(counted.get(i), later);
            }
        }
    }

    /** The list is in response order, so {@code one} was acknowledged first. */
    private void compare(Counted one, Counted other) {
        if (one.number() == other.number()) {
            world.findings().add(key, "two additions are told the same number: " + one + " " + other);
        } else if (one.endedAt() < other.calledAt()
                && (one.number() > other.number() || one.fence() >= other.fence())) {
            world.findings().add(key, "an earlier addition is told more: " + one + " " + other);
        }
    }
}
