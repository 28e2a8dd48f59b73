package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.status.DrainStatus;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Scenario;

/** Tests that acknowledged writes survive when machines join, leave and crash while slots move and a client writes. */
@Tag("long")
class ChurnTest {

    private static final int INITIAL_MEMBERS = 3;
    private static final int JOINERS = 4;
    private static final int KEYS = 50;
    private static final Duration MAX_MOVE = Duration.ofMinutes(5);
    private static final Duration THOUGHT = Duration.ofMillis(20);

    private final Scenario scenario = new Scenario(
            SimulationOptions.calm(11, INITIAL_MEMBERS).withSpares(JOINERS, INITIAL_MEMBERS));
    private final Map<String, String> acknowledged = new TreeMap<>();
    private int writes;

    @AfterEach
    void nothingIsLost() {
        for (Machine machine : scenario.cluster().present()) {
            acknowledged.forEach((key, value) -> assertThat(read(machine, key))
                    .as("%s through node-%d", key, machine.index()).contains(value));
        }
        assertThat(scenario.world().findings().all()).isEmpty();
    }

    /** No peer remains to compare its clock with. */
    @Test
    void aNodeWhoseClockIsOffIsReadyOnceItIsAlone() {
        Scenario scenario = new Scenario(SimulationOptions.calm(5, 3));
        scenario.machine(2).clock().step(Duration.ofSeconds(-11));
        scenario.pass(Duration.ofSeconds(5));
        scenario.machine(2).askReadiness();
        scenario.pass(Duration.ofSeconds(1));
        assertThat(scenario.machine(2).toString()).contains("CLOCK_SKEW");
        List<Machine> departingMembers = List.of(scenario.machine(0), scenario.machine(1));
        departingMembers.forEach(departing -> departing.drain(departing::depart));
        scenario.until(() -> departingMembers.stream().allMatch(Machine::hasDeparted));
        departingMembers.forEach(Machine::crash);
        scenario.pass(Duration.ofSeconds(30));
        scenario.machine(2).askReadiness();
        scenario.pass(Duration.ofSeconds(1));
        assertThat(scenario.machine(2).isReady()).as(scenario.machine(2).toString()).isTrue();
    }

    @Test
    void manyJoinAtOnceAndManyLeaveAtOnce() {
        writeUntil(() -> acknowledged.size() == KEYS);
        joiners().forEach(scenario.cluster()::boot);
        writeUntil(this::isAllAtHome);
        assertThat(joiners()).allMatch(this::isMemberSomewhere);
        joiners().forEach(this::drain);
        writeUntil(() -> joiners().stream().allMatch(Machine::hasDeparted) && isAllAtHome());
        assertThat(scenario.cluster().present()).hasSize(INITIAL_MEMBERS);
    }

    /** One node hands its slots over to many nodes with slow disks; most slots stay available throughout. */
    @Test
    void aNodeBeginsNoMoreBatchesThanTheirMembersTakeOver() {
        Scenario alone = new Scenario(SimulationOptions.calm(3, 1).withSpares(6, 1));
        List<Machine> spares = alone.cluster().machines().subList(1, 7);
        spares.forEach(alone.cluster()::boot);
        alone.untilReady();
        spares.forEach(spare -> spare.disk().health(new DiskHealth(Duration.ofSeconds(2), 0, 0)));
        List<Integer> begun = new ArrayList<>();
        alone.until(() -> {
            begun.add((int) spares.stream().filter(spare -> isTakingOver(alone, spare)).count());
            return begun.getLast() == 0 && hasHandedOver(alone, alone.machine(0).member());
        });
        assertThat(begun).contains(2).allMatch(count -> count <= 2);
    }

    /** A slot that went to a node before a nearer one was known stays there, because that disk is too slow to vote. */
    private static boolean hasHandedOver(Scenario scenario, Member first) {
        Function<Slot, List<Member>> expected = scenario.cluster().placement().expected();
        return slots().allMatch(slot -> expected.apply(slot).contains(first)
                || !scenario.cluster().configurations(slot).getFirst().contains(first));
    }

    private static boolean isTakingOver(Scenario scenario, Machine joiner) {
        return slots().anyMatch(slot -> scenario.cluster().configurations(slot).getFirst().contains(joiner.member())
                && scenario.cluster().state(joiner, slot).filter(SlotState::isActive).isEmpty());
    }

    @Test
    void aJoinerAndItsSourceCrashTwiceInTheMiddleOfATransfer() {
        writeUntil(() -> acknowledged.size() == KEYS);
        Machine joiner = joiners().getFirst();
        scenario.cluster().boot(joiner);
        for (Machine source : List.of(scenario.machine(0), scenario.machine(1))) {
            writeUntil(() -> isMemberSomewhere(joiner) && !scenario.cluster().isSettled());
            joiner.crash();
            source.crash();
            scenario.pass(THOUGHT);
            scenario.cluster().boot(joiner);
            scenario.cluster().boot(source);
        }
        writeUntil(this::isAllAtHome);
    }

    @Test
    void aNodeDrainedBeforeJoiningGetsNoSlots() {
        writeUntil(() -> acknowledged.size() == KEYS);
        Machine hesitant = joiners().getFirst();
        scenario.cluster().boot(hesitant);
        scenario.until(hesitant::isServing);
        drain(hesitant);
        writeUntil(hesitant::hasDeparted);
        assertThat(isMemberSomewhere(hesitant)).isFalse();
        writeUntil(this::isAllAtHome);
    }

    @Test
    void aClusterShrinksToOneWhichStartsAloneAndGrowsAgain() {
        writeUntil(() -> acknowledged.size() == KEYS);
        for (int index : new int[]{2, 1}) {
            drain(scenario.machine(index));
            writeUntil(() -> scenario.machine(index).hasDeparted() && isAllAtHome());
        }
        assertThat(scenario.cluster().present()).containsExactly(scenario.machine(0));
        scenario.machine(0).crash();
        scenario.cluster().boot(scenario.machine(0));
        scenario.until(() -> scenario.put(0, "after a start alone", "hello") instanceof Written);
        joiners().stream().limit(2).forEach(scenario.cluster()::boot);
        writeUntil(this::isAllAtHome);
        assertThat(joiners().stream().limit(2)).allMatch(this::isMemberSomewhere);
    }

    @Test
    void aMemberThatStaysAwayIsReplacedAndComesBackAsAJoiner() {
        writeUntil(() -> acknowledged.size() == KEYS);
        scenario.cluster().boot(joiners().getFirst());
        writeUntil(this::isAllAtHome);
        Machine absent = scenario.machine(0);
        absent.crash();
        absent.depart();
        writeUntil(this::isAllAtHome);
        assertThat(isMemberSomewhere(absent)).isFalse();
        absent.boot(absent.endpoint());
        writeUntil(this::isAllAtHome);
        assertThat(isMemberSomewhere(absent)).isTrue();
    }

    @Test
    void aNodeThatLeavesReadsBackWhatItHandedOver() {
        writeUntil(() -> acknowledged.size() == KEYS);
        scenario.cluster().boot(joiners().getFirst());
        writeUntil(this::isAllAtHome);
        Machine departing = scenario.machine(0);
        List<DrainStatus> last = drainAndAsk(departing);
        writeUntil(() -> departing.hasDeparted() && isAllAtHome());
        assertThat(last).singleElement().satisfies(status -> {
            assertThat(status.readBack().confirmed()).isPositive();
            assertThat(status.readBack().missing()).isZero();
            assertThat(status.detail()).contains(status.readBack().confirmed() + " values were read back:");
        });
    }

    @Test
    void aDrainingNodeKeepsAValueThatFailsTheReadBack() {
        writeUntil(() -> acknowledged.size() == KEYS);
        scenario.cluster().boot(joiners().getFirst());
        writeUntil(this::isAllAtHome);
        Machine departing = scenario.machine(0);
        String straggler = IntStream.range(0, 1_000).mapToObj(i -> "straggler-" + i)
                .filter(key -> scenario.cluster().members(Key.of(key)).contains(departing)).findFirst().orElseThrow();
        strand(departing, straggler);
        List<DrainStatus> last = drainAndAsk(departing);
        scenario.pass(Duration.ofMillis(300));
        Partition alone = scenario.isolate(departing.index());
        scenario.until(() -> isHandedOver(departing, straggler));
        scenario.network().heal(alone);
        writeUntil(() -> departing.hasDeparted() && isAllAtHome());
        assertThat(last).singleElement().satisfies(status -> {
            assertThat(status.readBack().missing()).isOne();
            assertThat(status.detail()).contains("1 were not found on the new replicas");
        });
        assertThat(scenario.cluster().durable(departing, Key.of(straggler))).isPresent();

        Partition again = scenario.isolate(departing.index());
        scenario.cluster().boot(departing);
        scenario.pass(Duration.ofSeconds(10));
        departing.crash();
        departing.depart();
        scenario.network().heal(again);
        assertThat(scenario.cluster().durable(departing, Key.of(straggler))).as("after a restart").isPresent();
    }

    /** A write that meets the seal of its slot can stay on one replica, even if no machine and no datagram fails. */
    @Test
    void writesThatTimeOutDuringADrainFailTheReadBackAndNothingIsLost() {
        scenario.cluster().boot(joiners().getFirst());
        writeUntil(this::isAllAtHome);
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(20), 0, 0, 0, 0));
        List<Machine> departing = List.of(scenario.machine(1), scenario.machine(2), scenario.machine(3));
        List<List<DrainStatus>> statuses = departing.stream().map(this::drainAndAsk).toList();
        Map<String, CompletableFuture<WriteOutcome>> outcomes = new TreeMap<>();
        Duration timeout = Duration.ofMillis(200);
        while (departing.stream().noneMatch(Machine::hasDeparted)) {
            String key = "once-" + writes++;
            outcomes.put(key, scenario.machine(writes % 4).node().orElseThrow().write(Key.of(key),
                    scenario.mutation(new Effect.Put(Scenario.body(key), null)), Call.within(timeout)));
            scenario.pass(Duration.ofMillis(2));
        }
        scenario.until(() -> departing.stream().allMatch(Machine::hasDeparted));
        outcomes.entrySet().stream().filter(write -> write.getValue().getNow(null) instanceof Written)
                .forEach(write -> acknowledged.put(write.getKey(), write.getKey()));
        scenario.network().calm();
        assertThat(statuses.stream().mapToLong(last -> last.getFirst().readBack().missing()).sum()).isPositive();
    }

    /** Makes one machine accept a write that reaches no other machine. It is too large for an early ACCEPT. */
    private void strand(Machine machine, String key) {
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(20), 0, 0, 0, 0));
        CompletableFuture<WriteOutcome> write = machine.node().orElseThrow().write(Key.of(key),
                scenario.mutation(new Effect.Put(Scenario.body("s".repeat(BodyInclusion.MEDIUM_BYTES + 1)), null)),
                Call.within(Scenario.TIMEOUT));
        scenario.pass(Duration.ofMillis(4));
        scenario.network().cut((from, to) -> from == machine.index());
        scenario.join(write);
        scenario.network().calm();
        assertThat(scenario.cluster().machines().stream()
                .filter(each -> scenario.cluster().durable(each, Key.of(key)).isPresent())).containsExactly(machine);
    }

    private boolean isHandedOver(Machine departing, String key) {
        Slot slot = SimulationOptions.FEW_SLOTS.slotOf(Key.of(key).id());
        Configuration newest = scenario.cluster().configurations(slot).getFirst();
        return !newest.contains(departing.member()) && scenario.cluster().members(Key.of(key)).stream()
                .allMatch(member -> scenario.cluster().state(member, slot)
                        .filter(state -> state.isActiveIn(newest.epoch())).isPresent());
    }

    /** Drains a machine and collects the final drain status from its node. */
    private List<DrainStatus> drainAndAsk(Machine departing) {
        List<DrainStatus> last = new ArrayList<>();
        departing.drain(() -> {
            var _ = departing.node().orElseThrow().drainStatus().whenComplete((status, thrown) -> last.add(status));
            scenario.world().scheduler().after(Duration.ofMillis(10).toNanos(), () -> {
                departing.depart();
                departing.crash();
            });
        });
        return last;
    }

    private List<Machine> joiners() {
        return IntStream.range(INITIAL_MEMBERS, INITIAL_MEMBERS + JOINERS).mapToObj(scenario::machine).toList();
    }

    private boolean isAllAtHome() {
        scenario.cluster().present().forEach(Machine::askReadiness);
        return scenario.cluster().present().stream().allMatch(Machine::isReady) && scenario.cluster().isSettled();
    }

    private boolean isMemberSomewhere(Machine machine) {
        return slots().anyMatch(slot -> scenario.cluster().configurations(slot).getFirst().contains(machine.member()));
    }

    private static Stream<Slot> slots() {
        return IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new);
    }

    private void drain(Machine departing) {
        departing.drain(() -> {
            departing.depart();
            departing.crash();
        });
    }

    /** Writes one key after another, through any serving machine, until the condition holds. */
    private void writeUntil(BooleanSupplier holds) {
        long end = scenario.world().scheduler().nowNanos() + MAX_MOVE.toNanos();
        while (!holds.getAsBoolean()) {
            assertThat(scenario.world().scheduler().nowNanos()).as("waited in vain: %s",
                    scenario.cluster().unsettled()).isLessThan(end);
            String key = "key-" + writes % KEYS;
            String value = "value-" + writes++;
            write(key, scenario.mutation(new Effect.Put(Scenario.body(value), null)));
            acknowledged.put(key, value);
            scenario.pass(THOUGHT);
        }
    }

    /** Retries with the same operation ID until acknowledged, because a machine may leave before it responds. */
    private void write(String key, Mutation mutation) {
        @Nullable WriteOutcome outcome = null;
        for (int tries = 0; !(outcome instanceof Written); tries++) {
            List<Machine> serving = scenario.cluster().present().stream().filter(Machine::isServing).toList();
            Machine through = serving.get((writes + tries) % serving.size());
            CompletableFuture<WriteOutcome> write = through.node().orElseThrow().write(Key.of(key), mutation,
                    Call.within(Scenario.TIMEOUT));
            scenario.until(() -> write.isDone() || through.hasDeparted());
            outcome = write.getNow(null);
        }
    }

    private Optional<String> read(Machine through, String key) {
        return scenario.get(through.index(), key) instanceof Read(var value)
                ? value.map(found -> new String(found.body().value().array(), StandardCharsets.UTF_8))
                : Optional.empty();
    }
}
