package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests that an unavailable member delays an operation only briefly, never until its deadline. */
@Tag("long")
class PromptnessTest {

    private static final Duration MOMENTS = Duration.ofMillis(400);
    private static final Duration SOON = Duration.ofMillis(40);
    private static final Duration MIN_HEDGE = Duration.ofMillis(10);
    private static final int KEYS = 20;
    private static final int ROUNDS = 200;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void competitorsDoNotWaitForAMemberThatIsGone(long seed) {
        Scenario scenario = new Scenario(SimulationOptions.calm(seed, 5).withSpares(0, 3));
        scenario.pass(Duration.ofSeconds(3));
        scenario.machine(2).crash();
        Map<String, CompletableFuture<WriteOutcome>> writes = new TreeMap<>();
        List<String> late = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int gateway : new int[]{0, 1, 3, 4}) {
                String name = "write " + round + " through node-" + gateway;
                CompletableFuture<WriteOutcome> write = scenario.machine(gateway).node().orElseThrow().write(
                        Key.of("key-" + round % KEYS), scenario.mutation(new Effect.Put(Scenario.body(name), null)),
                        Call.within(Scenario.TIMEOUT));
                writes.put(name, write);
                scenario.world().scheduler().after(MOMENTS.toNanos(), () -> {
                    if (!write.isDone()) {
                        late.add(name);
                    }
                });
            }
            scenario.pass(Duration.ofMillis(20));
        }
        scenario.pass(MOMENTS);
        assertThat(late).isEmpty();
        assertThat(writes.values()).allMatch(write -> write.getNow(null) instanceof Written);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aGatewayThatWasSlowWhenItStartedDoesNotWaitForAMemberThatFallsSilent(int silent) {
        Scenario scenario = new Scenario(5, 3);
        scenario.put(1, "greeting", "hello");
        restartInSlowNetwork(scenario, scenario.machine(1));
        scenario.machine(silent).freeze(Duration.ofSeconds(10));
        assertThat(timeOfGet(scenario, 1)).isLessThan(MOMENTS.multipliedBy(2));
    }

    /** The member is not suspect yet. The gateway has learned by now that responses are fast, including its own. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aGatewayThatWasSlowWhenItStartedAsksAnotherMemberSoonOnceItIsQuick(int silent) {
        Scenario scenario = new Scenario(5, 3);
        restartInSlowNetwork(scenario, scenario.machine(1));
        for (int round = 0; round < ROUNDS; round++) {
            assertThat(scenario.put(1, "greeting", "hello")).isInstanceOf(Written.class);
        }
        scenario.machine(silent).crash();
        assertThat(timeOfPut(scenario, 1)).isLessThan(SOON);
    }

    /** This test starts far more reads than there are permits of either kind. */
    @ParameterizedTest
    @ValueSource(ints = {100, 5_000})
    void readsOfASlotWithoutAQuorumHoldUpNoOthers(int valueBytes) {
        Scenario five = new Scenario(5, 5);
        Key stuck = Key.of("stuck");
        List<Machine> members = five.cluster().members(stuck);
        Machine gateway = members.getFirst();
        List<Machine> gone = members.subList(1, 3);
        String other = IntStream.range(0, ROUNDS).mapToObj(i -> "key-" + i)
                .filter(key -> !five.cluster().members(Key.of(key)).containsAll(gone)).findFirst().orElseThrow();
        five.put(gateway.index(), other, "x".repeat(valueBytes));
        five.pass(MOMENTS);
        gone.forEach(Machine::crash);

        var waiting = reads(gateway, stuck);
        var others = reads(gateway, Key.of(other));
        five.pass(MOMENTS.multipliedBy(2));

        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(others).allMatch(read -> read.getNow(null) instanceof Read(var value)
                && value.orElseThrow().body().value().length() == valueBytes);
    }

    private static List<CompletableFuture<ReadOutcome>> reads(Machine gateway, Key key) {
        return Stream.generate(() -> gateway.node().orElseThrow().get(key, Consistency.LINEARIZABLE,
                Call.within(Scenario.TIMEOUT))).limit(100).toList();
    }

    /** The test runs long before the member becomes suspect. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void onlyTheFirstOperationsWaitForAMemberThatFellSilent(int silent) {
        Scenario scenario = new Scenario(5, 3);
        scenario.put(1, "greeting", "hello");
        scenario.machine(silent).crash();
        scenario.get(1, "greeting");
        scenario.put(1, "greeting", "hello");
        scenario.pass(SOON);
        for (int round = 0; round < KEYS; round++) {
            assertThat(timeOfPut(scenario, 1)).isLessThan(MIN_HEDGE);
            assertThat(timeOfGet(scenario, 1)).isLessThan(MIN_HEDGE);
        }
    }

    /** The unanswered calls to the first node reach the limit per peer, and are far from their deadlines. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void writesWithALongDeadlineContinueInARollingRestart(int secondsBetweenNodes) {
        Scenario scenario = new Scenario(5, 3);
        Supplier<CompletableFuture<WriteOutcome>> put = () -> scenario.machine(2).node().orElseThrow().write(
                Key.of("greeting"), scenario.mutation(new Effect.Put(Scenario.body("hello"), null)),
                Call.within(Duration.ofSeconds(40)));
        scenario.machine(0).crash();
        IntStream.range(0, 800).forEach(_ -> scenario.join(put.get()));
        scenario.pass(Duration.ofSeconds(7));
        scenario.cluster().boot(scenario.machine(0));
        scenario.pass(MOMENTS.plusSeconds(secondsBetweenNodes));
        scenario.machine(1).crash();
        assertThat(timeOf(scenario, put.get(), Written.class))
                .isLessThan(secondsBetweenNodes > 0 ? MOMENTS : Duration.ofSeconds(8));
    }

    private static void restartInSlowNetwork(Scenario scenario, Machine machine) {
        machine.crash();
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(250), 0, 0, 0, 0));
        scenario.cluster().boot(machine);
        scenario.untilReady();
        scenario.network().calm();
    }

    private static Duration timeOfPut(Scenario scenario, int through) {
        return timeOf(scenario, scenario.machine(through).node().orElseThrow().write(Key.of("greeting"),
                scenario.mutation(new Effect.Put(Scenario.body("hello"), null)), Call.within(Scenario.TIMEOUT)),
                Written.class);
    }

    private static Duration timeOfGet(Scenario scenario, int through) {
        return timeOf(scenario, scenario.machine(through).node().orElseThrow().get(Key.of("greeting"),
                Consistency.LINEARIZABLE, Call.within(Scenario.TIMEOUT)), Read.class);
    }

    private static <T> Duration timeOf(Scenario scenario, CompletableFuture<T> operation, Class<? extends T> outcome) {
        long begin = scenario.world().scheduler().nowNanos();
        while (!operation.isDone()) {
            scenario.pass(Duration.ofMillis(1));
        }
        assertThat(operation.join()).isInstanceOf(outcome);
        return Duration.ofNanos(scenario.world().scheduler().nowNanos() - begin);
    }

    /** One node joins and another leaves while a client writes. The target for a slot's pause is 100 ms. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aSlotPausesShortlyWhenItsMembersChange(long seed) {
        Scenario scenario = new Scenario(SimulationOptions.calm(seed, 3).withSpares(1, 3));
        Machine joiner = scenario.machine(3);
        scenario.cluster().boot(joiner);
        writeUntil(scenario, () -> joiner.isServing() && scenario.cluster().isSettled());
        AtomicBoolean hasLeft = new AtomicBoolean();
        scenario.machine(0).drain(() -> hasLeft.set(true));
        writeUntil(scenario, hasLeft::get);
        List<Duration> pauses = scenario.cluster().pauses();
        assertThat(pauses).hasSizeGreaterThan(SimulationOptions.FEW_SLOTS.count());
        assertThat(pauses.get(pauses.size() * 99 / 100)).isLessThanOrEqualTo(Duration.ofMillis(100));
    }

    /** A member rejects requests during its state transfer, so a write needs its gateway's disk, however slow. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aRoundWaitsForASlowDiskWhileAJoinerRefuses(long seed) {
        ScriptedScenario script = new ScriptedScenario(SimulationOptions.calm(seed, 3).withSpares(1, 3),
                List.of(3, 0, 1, 2));
        script.put(0, "old");
        script.boot(3);
        script.within(Duration.ofSeconds(40), Facts.hasBegun(2));
        script.machine(3).disk().hang(true);
        script.within(Duration.ofSeconds(10), Facts.isActive(0, 2).and(Facts.isActive(1, 2)));
        script.slowDisk(0, Duration.ofMillis(100));

        for (int write = 0; write < 5; write++) {
            script.within(Scenario.TIMEOUT, script.beginPut(0, "new " + write).isAcknowledged());
        }
    }

    private static void writeUntil(Scenario scenario, BooleanSupplier holds) {
        for (int write = 0; !holds.getAsBoolean(); write++) {
            assertThat(scenario.put(1, "key-" + write % 200, "value")).isInstanceOf(Written.class);
            scenario.pass(Duration.ofMillis(5));
        }
    }

    @Test
    void aGatewayThatMissedAMoveFindsTheNewMemberWhenTheOldOneIsGone() {
        ScriptedScenario script = new ScriptedScenario(SimulationOptions.calm(3, 2).withSpares(1, 1), List.of(2, 0, 1));
        script.put(1, "old");
        script.boot(2);
        script.untilReady();
        Partition alone = script.isolate(1);
        script.within(Duration.ofSeconds(40), Facts.isActive(2, 2));
        script.crash(0);
        script.heal(alone);
        ScriptedScenario.Writing writing = script.beginPut(1, "new");
        script.within(Duration.ofSeconds(1), writing.isAcknowledged());
    }

    @Test
    void aFunctionThatThrowsHoldsUpNoOtherWriteOfItsKey() {
        Scenario scenario = new Scenario(4, 3);
        List<Effect> effects = List.of(new Effect.Update(_ -> {
            throw new IllegalStateException("a bug, on purpose");
        }, null), new Effect.Delete());

        List<CompletableFuture<WriteOutcome>> writes = effects.stream().map(effect -> scenario.machine(0).node()
                .orElseThrow().write(Key.of("greeting"), scenario.mutation(effect), Call.within(Scenario.TIMEOUT)))
                .toList();
        scenario.pass(MOMENTS);

        assertThat(writes).allMatch(CompletableFuture::isDone);
        assertThat(writes.getLast().join()).isInstanceOf(Written.class);
        assertThat(scenario.world().findings().all()).as("the bug is reported").hasSize(1);
    }

    @Test
    void aGatewayWithoutAMajorityRespondsWhenTheTimeIsOver() {
        Scenario scenario = new Scenario(4, 3);
        scenario.put(0, "greeting", "hello");
        scenario.machine(1).crash();
        scenario.machine(2).crash();
        Node gateway = scenario.machine(0).node().orElseThrow();
        Key key = Key.of("greeting");
        for (int millis = 1_000; millis < 2_000; millis += 100) {
            Duration timeout = Duration.ofMillis(millis);
            List<CompletableFuture<?>> operations = List.of(
                    gateway.get(key, Consistency.LINEARIZABLE, Call.within(timeout)),
                    gateway.write(key, scenario.mutation(new Effect.Put(Scenario.body("new"), null)),
                            Call.within(timeout)),
                    gateway.list(SimulationOptions.FEW_SLOTS.slotOf(key.id()), null, Call.within(timeout)));
            scenario.pass(timeout.plusMillis(1));
            assertThat(operations).as("after %s", timeout).allMatch(CompletableFuture::isDone);
        }
    }
}
