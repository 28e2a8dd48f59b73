package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.status.DrainStatus;
import io.kadmos.dht.status.DrainStatus.State;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.scenarios.RecoveryTest;
import io.kadmos.simulation.script.Scenario;

/** Tests nodes that drain while other nodes are dead or are draining too. */
@Tag("long")
class DepartureTest {

    private static final int KEYS = 20;
    /** Long enough for a crashed node to become suspect, and far too short for it to count as lost. */
    private static final Duration UNTIL_SUSPECT = Duration.ofSeconds(4);

    @Test
    void aDrainContinuesDespiteADeadMember() {
        Scenario scenario = written(5);
        scenario.machine(1).crash();
        scenario.pass(UNTIL_SUSPECT);
        scenario.machine(2).drain(() -> {});
        scenario.pass(SimulatedNodes.SLOTS.replaceAfter().minus(UNTIL_SUSPECT));
        assertThat(status(scenario, 2).moved()).as(status(scenario, 2).detail())
                .isEqualTo(status(scenario, 2).total());
        everythingIsRead(scenario, 0);
    }

    /** The dead node is the nearest member of hundreds of slots, so a joining replica would fetch from it first. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDeadMemberCostsADrainSecondsHoweverManySlotsThereAre(int dead) {
        Scenario scenario = acquainted(SimulationOptions.calm(3, 4).withSlotBits(11));
        scenario.machine(dead).crash();
        scenario.pass(UNTIL_SUSPECT);
        scenario.machine(0).drain(() -> {});
        scenario.pass(Duration.ofSeconds(15)); // seeds take 7 to 12 s
        assertThat(status(scenario, 0).state()).as(status(scenario, 0).detail()).isEqualTo(State.DRAINED);
    }

    /** There is no third node, so the slots wait for the dead node until an operator force-removes it. */
    @Test
    void aDrainThatWaitsForADeadMemberReportsItAndContinuesWhenItIsForceRemoved() {
        Scenario scenario = written(3);
        scenario.machine(1).crash();
        scenario.pass(UNTIL_SUSPECT);
        scenario.machine(2).drain(() -> {});
        scenario.pass(UNTIL_SUSPECT);
        assertThat(status(scenario, 2).moved()).isZero();
        assertThat(status(scenario, 2).endangered()).isEqualTo(SimulationOptions.FEW_SLOTS.count());
        assertThat(status(scenario, 2).detail()).contains("16 slots would lose their majority", ": 0, 1, 2, ")
                .endsWith(" 14, 15");
        forceRemove(scenario, 0, 1);
        scenario.until(() -> status(scenario, 2).state() == State.DRAINED);
        everythingIsRead(scenario, 0);
    }

    @Test
    void aDrainWithoutAnotherNodeSaysForWhomItWaits() {
        Scenario scenario = written(3);
        scenario.machine(2).drain(() -> {});
        scenario.machine(1).crash();
        scenario.pass(SimulatedNodes.SLOTS.replaceAfter().minusSeconds(1));
        assertThat(status(scenario, 2).state()).isEqualTo(State.FAILED);
        assertThat(status(scenario, 2).detail()).startsWith("16 slots wait for node-1 to return,"
                + " to be force-removed or to be replaced; other nodes that are ready: 1;");
    }

    /** One of the three nodes is dead, and the other two drain. */
    @Test
    void aDrainThatFailsReportsHowManySlotsWaitForWhat() {
        Scenario scenario = acquainted(SimulationOptions.calm(3, 3).withSpares(0, 2));
        scenario.machine(1).crash();
        scenario.machine(0).drain(() -> {});
        scenario.machine(2).drain(() -> {});
        scenario.pass(SimulatedNodes.SLOTS.replaceAfter().minusSeconds(1));
        long withTheDead = slotsOf(scenario, 1, 2).count();
        long others = slotsOf(scenario, 2).count() - withTheDead;
        assertThat(status(scenario, 2).detail()).startsWith(withTheDead + " slots wait for node-1 to return,")
                .contains("; " + others + " slots wait for a node that can take over; ",
                        "other nodes that are ready: 0");
    }

    @Test
    void aDrainReportsWhichSlotsAreInDangerAndWhichAreNotCompleteYet() {
        Scenario scenario = twoOfFiveLeaveSlowly();
        scenario.pass(Duration.ofMillis(100));
        assertThat(status(scenario, 3).endangered()).isEqualTo((int) slotsOf(scenario, 3, 4).count()).isPositive();
        scenario.until(() -> sealed(scenario, 3, true) > 0);
        // The count comes first, because time passes while the status is requested.
        assertThat(sealed(scenario, 3, false)).isEqualTo(status(scenario, 3).underReplicated());
        scenario.until(() -> sealed(scenario, 3, false) > 0);
        assertThat(sealed(scenario, 3, false)).isEqualTo(status(scenario, 3).underReplicated());
    }

    @Test
    void aDrainThatStopsHalfWaySaysForWhatEachOtherSlotWaits() {
        Scenario scenario = twoOfFiveLeaveSlowly();
        scenario.until(() -> status(scenario, 3).moved() > 0);
        IntStream.range(0, 3).forEach(staying -> scenario.machine(staying).crash());
        scenario.pass(SimulatedNodes.SLOTS.replaceAfter().minusSeconds(1));
        DrainStatus status = status(scenario, 3);
        assertThat(Pattern.compile("(\\d+) slots wait").matcher(status.detail()).results()
                .mapToInt(found -> Integer.parseInt(found.group(1))).sum()).as(status.detail())
                .isEqualTo(status.total() - status.moved());
    }

    /** An orchestrator may give a node little time to drain. */
    @Test
    void nodesThatLeaveDoNotWaitForTheNextTick() {
        Duration tick = SimulatedNodes.SLOTS.tick();
        Scenario one = acquainted(SimulationOptions.calm(2, 4));
        one.machine(2).drain(() -> {});
        one.pass(tick);
        assertThat(slotsOf(one, 2)).isEmpty();
        Scenario three = acquainted(SimulationOptions.calm(2, 5));
        IntStream.range(2, 5).forEach(departing -> three.machine(departing).drain(() -> {}));
        three.pass(tick.multipliedBy(3).dividedBy(2));
        assertThat(IntStream.range(2, 5).boxed().flatMap(departing -> slotsOf(three, departing))).isEmpty();
    }

    @Test
    void aNodeThatIsForceRemovedIsReplacedAtOnce() {
        Scenario scenario = written(5);
        scenario.machine(1).crash();
        forceRemove(scenario, 0, 1);
        scenario.pass(Duration.ofSeconds(8));
        assertThat(slotsOf(scenario, 1)).isEmpty();
        everythingIsRead(scenario, 0);
    }

    @Test
    void aNodeThatIsNeededForAMajorityIsNotForceRemoved() {
        Scenario scenario = written(3);
        scenario.machine(1).crash();
        scenario.machine(2).crash();
        scenario.pass(UNTIL_SUSPECT.multipliedBy(2));
        RecoveryOrder order = new RecoveryOrder(
                Set.of(scenario.machine(1).member(), scenario.machine(2).member()), Intent.FORCE_REMOVE);
        assertThat(scenario.join(scenario.machine(0).node().orElseThrow().recover(order)))
                .isInstanceOfSatisfying(RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.reason()).contains("16 slots have no majority"));
    }

    /** Three of five nodes drain, so most slots lose a majority of their members. */
    @Test
    void ofSeveralNodesThatLeaveAtOnceNoneTakesAMajorityWithIt() {
        Scenario scenario = written(5);
        for (int departing = 2; departing < 5; departing++) {
            scenario.machine(departing).drain(() -> {});
        }
        scenario.until(
                () -> IntStream.range(2, 5).allMatch(departing -> status(scenario, departing).endangered() == 0));
        scenario.until(() -> IntStream.range(2, 5)
                .allMatch(departing -> status(scenario, departing).state() == State.DRAINED));
        scenario.pass(Duration.ofMillis(100));
        assertThat(scenario.join(scenario.machine(0).node().orElseThrow().status()).nodes())
                .filteredOn(node -> node.state() == NodeState.GONE).extracting(NodeStatus.Peer::name)
                .containsExactlyInAnyOrder("node-2", "node-3", "node-4");
        IntStream.range(2, 5).forEach(departing -> scenario.machine(departing).crash());
        everythingIsRead(scenario, 0);
    }

    /** Either of the two members restores the majority by returning, so neither disk is expendable. */
    @Test
    void ofTwoSilentMembersOfThreeNeitherIsForceRemoved() {
        Scenario scenario = written(3);
        scenario.machine(1).crash();
        scenario.machine(2).crash();
        scenario.pass(UNTIL_SUSPECT.multipliedBy(2));
        RecoveryOrder order = new RecoveryOrder(Set.of(scenario.machine(2).member()), Intent.FORCE_REMOVE);

        RecoveryOutcome outcome = scenario.join(scenario.machine(0).node().orElseThrow().recover(order));

        scenario.cluster().boot(scenario.machine(2));
        scenario.pass(UNTIL_SUSPECT);
        everythingIsRead(scenario, 0);
        assertThat(outcome).isInstanceOfSatisfying(RecoveryOutcome.Refused.class,
                refused -> assertThat(refused.reason()).contains("16 slots have no majority", "node-1"));
    }

    private static void forceRemove(Scenario scenario, int through, int dead) {
        scenario.pass(Duration.ofSeconds(7)); // the longest time until a node is suspect
        RecoveryOrder order = new RecoveryOrder(Set.of(scenario.machine(dead).member()), Intent.FORCE_REMOVE);
        assertThat(scenario.join(scenario.machine(through).node().orElseThrow().recover(order)))
                .isInstanceOf(RecoveryOutcome.Report.class);
    }

    private static Scenario written(int machines) {
        Scenario scenario = new Scenario(SimulationOptions.calm(3, machines));
        for (int i = 0; i < KEYS; i++) {
            scenario.put(i % machines, "key-" + i, "value-" + i);
        }
        return scenario;
    }

    /** Waits until every node knows that every other node is active. */
    private static Scenario acquainted(SimulationOptions options) {
        Scenario scenario = new Scenario(options);
        scenario.pass(Duration.ofSeconds(12));
        return scenario;
    }

    /** The remaining nodes have slow disks. */
    private static Scenario twoOfFiveLeaveSlowly() {
        Scenario scenario = acquainted(SimulationOptions.calm(3, 5));
        IntStream.range(0, 3).forEach(staying -> scenario.machine(staying).disk()
                .health(new DiskHealth(Duration.ofMillis(500), 0, 0)));
        scenario.machine(3).drain(() -> {});
        scenario.machine(4).drain(() -> {});
        return scenario;
    }

    /** The slots of which all these machines are members. */
    private static Stream<Slot> slotsOf(Scenario scenario, int... machines) {
        return slots().filter(slot -> Arrays.stream(machines).mapToObj(machine -> scenario.machine(machine).member())
                .allMatch(scenario.cluster().configurations(slot).getFirst()::contains));
    }

    /** Counts the sealed slots on a machine of which it is still a member, or no longer a member. */
    private static int sealed(Scenario scenario, int machine, boolean isMember) {
        return (int) slots().flatMap(slot -> scenario.cluster().state(scenario.machine(machine), slot).stream())
                .filter(state -> state.replica() == ReplicaState.SEALED)
                .filter(state -> state.current().contains(scenario.machine(machine).member()) == isMember).count();
    }

    private static Stream<Slot> slots() {
        return IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new);
    }

    private static DrainStatus status(Scenario scenario, int machine) {
        return scenario.join(scenario.machine(machine).node().orElseThrow().drainStatus());
    }

    private static void everythingIsRead(Scenario scenario, int through) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(RecoveryTest.text(scenario.get(through, "key-" + i))).isEqualTo("value-" + i);
        }
    }
}
