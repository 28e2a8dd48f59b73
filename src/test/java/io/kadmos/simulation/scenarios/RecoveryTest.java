package io.kadmos.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.RecoveryOutcome.Refused;
import io.kadmos.dht.record.RecoveryOutcome.Report;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.script.Scenario;

/** Tests recovery by an operator after more disks are lost than any protocol can tolerate. */
@Tag("long")
public class RecoveryTest {

    private static final int KEYS = 60;
    /** Long enough for the lost nodes to become suspect. */
    private static final Duration UNTIL_SUSPECT = Duration.ofSeconds(15);

    @Test
    void restoresASurvivorsValuesAndFullReplication() {
        Scenario scenario = writtenBy(5, 3);
        lose(scenario, 1, 2);
        Report preview = report(scenario, 0, new RecoveryOrder(Set.of(), Intent.PREVIEW));
        assertThat(preview.missing()).containsExactlyInAnyOrder(member(scenario, 1), member(scenario, 2));
        assertThat(preview.losses()).isNotEmpty().allSatisfy(loss -> assertThat(loss.survivors()).hasSize(1));
        assertThat(preview.recovered()).isZero();
        String stuck = keyIn(preview.losses().getFirst().slot());
        assertThat(scenario.get(3, stuck)).isInstanceOf(NotApplied.class);

        Report report = report(scenario, 3, orderToActWithout(scenario, 1, 2));
        assertThat(report.recovered()).isEqualTo(preview.losses().size());
        scenario.until(scenario.cluster()::isSettled);
        everyKeyIsReadThroughEveryNode(scenario);
    }

    @Test
    void slotsOfWhichNothingIsLeftBeginEmpty() {
        Scenario scenario = writtenBy(4, 1);
        lose(scenario, 2);
        Report preview = report(scenario, 0, new RecoveryOrder(Set.of(member(scenario, 2)), Intent.PREVIEW));
        assertThat(preview.losses()).isNotEmpty().allSatisfy(loss -> assertThat(loss.survivors()).isEmpty());
        assertThat(report(scenario, 0, orderToActWithout(scenario, 2)).recovered()).isEqualTo(preview.losses().size());
        scenario.until(scenario.cluster()::isSettled);
        Set<Slot> lost = new HashSet<>(preview.losses().stream().map(RecoveryOutcome.Loss::slot).toList());
        for (int i = 0; i < KEYS; i++) {
            String key = key(i);
            boolean isLost = lost.contains(slot(key));
            assertThat(text(scenario.get(3, key))).as(key).isEqualTo(isLost ? "nothing" : "value-" + i);
        }
        String begun = keyIn(preview.losses().getFirst().slot());
        assertThat(scenario.put(1, begun, "anew")).isInstanceOf(Written.class);
        assertThat(text(scenario.get(3, begun))).isEqualTo("anew");
    }

    /** Of the members that accepted a write, all but one lose their disks; most survivors never received the write. */
    @ParameterizedTest
    @ValueSource(ints = {6, 7})
    void restoresValuesHeldByOnlyOneSurvivor(int copies) {
        Scenario scenario = writtenBy(copies, copies);
        int[] lost = IntStream.range(0, copies - copies / 2).toArray();
        int holder = lost.length;
        scenario.network().cut((from, to) -> from > holder != to > holder);
        for (int i = 0; i < KEYS; i++) {
            assertThat(scenario.put(holder, key(i), "later-" + i)).as("written to %d of %d nodes", holder + 1, copies)
                    .isInstanceOf(Written.class);
        }
        scenario.cluster().present().forEach(Machine::crash);
        lose(scenario, lost);
        scenario.network().calm();
        IntStream.range(holder, copies).forEach(each -> scenario.cluster().boot(scenario.machine(each)));
        scenario.pass(UNTIL_SUSPECT);
        report(scenario, copies - 1, orderToActWithout(scenario, lost));
        scenario.until(() -> hasStartedOver(scenario) && scenario.cluster().isSettled());
        scenario.isolate(holder);
        for (int i = 0; i < KEYS; i++) {
            assertThat(text(scenario.get(copies - 1, key(i)))).as(key(i)).isEqualTo("later-" + i);
        }
    }

    @Test
    void aDecreeThatNamesASurvivorWhoIsLostSinceIsNoSuccess() {
        Scenario scenario = writtenBy(5, 4, 4);
        lose(scenario, 2, 3);
        scenario.hurry();
        var _ = recover(scenario, 1, orderToActWithout(scenario, 2, 3));
        scenario.until(() -> scenario.cluster().state(scenario.machine(0), new Slot(0))
                .filter(state -> state.accepted() != null).isPresent());
        lose(scenario, 1);

        assertThat(refusal(scenario, 0, orderToActWithout(scenario, 1, 2, 3))).endsWith("try again");
        report(scenario, 0, orderToActWithout(scenario, 1, 2, 3));
        scenario.until(scenario.cluster()::isSettled);
        everyKeyIsReadThroughEveryNode(scenario);
    }

    @Test
    void aSurvivorThatIsLostAfterTheRecoveryIsForceRemovedByAnotherOne() {
        Scenario scenario = writtenBy(6, 6);
        lose(scenario, 0, 1, 2);
        CompletableFuture<RecoveryOutcome> recovery = recover(scenario, 3, orderToActWithout(scenario, 0, 1, 2));
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(100), 0, 0, 0, 0));
        scenario.join(recovery);
        scenario.network().calm();
        lose(scenario, 5);
        scenario.pass(UNTIL_SUSPECT);
        RecoveryOrder order = orderToActWithout(scenario, 0, 1, 2, 5);
        assertThat(report(scenario, 3, new RecoveryOrder(order.lost(), Intent.PREVIEW)).losses())
                .as("slots that wait for the rows of node-5").isNotEmpty();
        report(scenario, 4, order);
        scenario.until(scenario.cluster()::isSettled);
        everyKeyIsReadThroughEveryNode(scenario);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void twoRecoveriesAtOneTimeDecideTheSame(long seed) {
        Scenario scenario = writtenBy(seed, 5, 3);
        lose(scenario, 1, 2);
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(5 * seed), 0, 0.02, 0.05, 0));
        RecoveryOrder order = orderToActWithout(scenario, 1, 2);
        CompletableFuture<RecoveryOutcome> one = recover(scenario, 0, order);
        scenario.pass(Duration.ofMillis(7 * seed));
        CompletableFuture<RecoveryOutcome> other = recover(scenario, 4, order);
        scenario.join(one);
        scenario.join(other);
        scenario.network().calm();
        report(scenario, 3, order);
        scenario.until(scenario.cluster()::isSettled);
        for (int i = 0; i < SimulationOptions.FEW_SLOTS.count(); i++) {
            List<Configuration> known = scenario.cluster().configurations(new Slot(i));
            assertThat(known.stream().map(Configuration::epoch)).as("slot %d: %s", i, known).doesNotHaveDuplicates();
        }
        everyKeyIsReadThroughEveryNode(scenario);
    }

    @Test
    void aLostDiskThatComesBackIsNotTrusted() {
        Scenario scenario = writtenBy(5, 3);
        lose(scenario, 1, 2);
        report(scenario, 0, orderToActWithout(scenario, 1, 2));
        scenario.until(scenario.cluster()::isSettled);
        for (int index : new int[]{1, 2}) {
            Machine undead = scenario.machine(index);
            undead.boot(undead.endpoint());
            scenario.until(() -> {
                undead.askReadiness();
                return undead.saysRolledBack();
            });
        }
        assertThat(scenario.get(1, key(0))).isInstanceOf(Read.class);
        for (int index : new int[]{1, 2}) {
            scenario.machine(index).crash();
            scenario.machine(index).depart();
        }
        scenario.until(scenario.cluster()::isSettled);
        everyKeyIsReadThroughEveryNode(scenario);
    }

    @Test
    void nothingIsDoneWithoutADiskThatIsAlive() {
        Scenario scenario = writtenBy(3, 3);
        assertThat(refusal(scenario, 0, orderToActWithout(scenario, 1))).contains("node-1", "is alive");
    }

    @Test
    void nothingIsDoneWhileANodeIsSilentThatTheOrderDoesNotName() {
        Scenario scenario = writtenBy(5, 3);
        lose(scenario, 1, 2);
        assertThat(refusal(scenario, 0, orderToActWithout(scenario, 1))).contains("node-2", "does not respond");
        Report preview = report(scenario, 0, new RecoveryOrder(Set.of(), Intent.PREVIEW));
        assertThat(preview.losses()).isNotEmpty();
    }

    @Test
    void anEmptyOrderForceRemovesNothing() {
        Scenario scenario = writtenBy(3, 3);
        scenario.cluster().present().forEach(Machine::crash);
        scenario.cluster().boot(scenario.machine(0));
        scenario.pass(UNTIL_SUSPECT);
        assertThat(refusal(scenario, 0, orderToActWithout(scenario))).contains("not listed as lost");
    }

    private static Scenario writtenBy(int machines, int copies) {
        return writtenBy(17, machines, copies);
    }

    /** A cluster in which every replica has every key. */
    private static Scenario writtenBy(long seed, int machines, int copies) {
        Scenario scenario = new Scenario(SimulationOptions.calm(seed, machines).withSpares(0, copies));
        for (int i = 0; i < KEYS; i++) {
            assertThat(scenario.put(i % machines, key(i), "value-" + i)).isInstanceOf(Written.class);
        }
        scenario.pass(Duration.ofSeconds(2));
        return scenario;
    }

    private static void lose(Scenario scenario, int... machines) {
        for (int index : machines) {
            scenario.machine(index).crash();
            scenario.machine(index).depart();
        }
        scenario.pass(UNTIL_SUSPECT);
    }

    private static RecoveryOrder orderToActWithout(Scenario scenario, int... machines) {
        Set<Member> lost = new HashSet<>();
        IntStream.of(machines).forEach(index -> lost.add(member(scenario, index)));
        return new RecoveryOrder(lost, Intent.ACT);
    }

    private static Member member(Scenario scenario, int machine) {
        return scenario.machine(machine).member();
    }

    private static CompletableFuture<RecoveryOutcome> recover(Scenario scenario, int through, RecoveryOrder order) {
        return scenario.machine(through).node().orElseThrow().recover(order);
    }

    private static Report report(Scenario scenario, int through, RecoveryOrder order) {
        RecoveryOutcome outcome = scenario.join(recover(scenario, through, order));
        assertThat(outcome).isInstanceOf(Report.class);
        return (Report) outcome;
    }

    /**
     * Whether a disk knows a later epoch of every slot. Until then, a slot that keeps its lost members looks settled.
     */
    private static boolean hasStartedOver(Scenario scenario) {
        return IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new)
                .allMatch(slot -> scenario.cluster().configurations(slot).getFirst().epoch() > BootstrapRecord.EPOCH);
    }

    private static String refusal(Scenario scenario, int through, RecoveryOrder order) {
        RecoveryOutcome outcome = scenario.join(recover(scenario, through, order));
        assertThat(outcome).isInstanceOf(Refused.class);
        return ((Refused) outcome).reason();
    }

    private static void everyKeyIsReadThroughEveryNode(Scenario scenario) {
        for (Machine machine : scenario.cluster().present()) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(text(scenario.get(machine.index(), key(i)))).as("%s through node-%d", key(i),
                        machine.index()).isEqualTo("value-" + i);
            }
        }
        assertThat(scenario.world().findings().all()).isEmpty();
    }

    private static String key(int index) {
        return "key-" + index;
    }

    private static String keyIn(Slot slot) {
        return IntStream.range(0, 10_000).mapToObj(RecoveryTest::key).filter(key -> slot(key).equals(slot)).findFirst()
                .orElseThrow();
    }

    private static Slot slot(String key) {
        return SimulationOptions.FEW_SLOTS.slotOf(Key.of(key).id());
    }

    public static String text(ReadOutcome outcome) {
        return switch (outcome) {
            case Read(var value) -> value.map(found -> new String(found.body().value().array(),
                    StandardCharsets.UTF_8)).orElse("nothing");
            case NotApplied(var reason) -> reason.toString();
        };
    }
}
