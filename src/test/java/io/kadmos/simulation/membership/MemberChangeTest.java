package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.event.NodeEvent.ReconfigurationReason;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.MemberChange;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.script.Scenario;

/** Tests reconfiguration: the events that nodes report, the order of slots, and the handling of failures. */
@Tag("long")
class MemberChangeTest {

    /** Long enough for every node to learn that every other node is active. */
    private static final Duration UNTIL_ACQUAINTED = Duration.ofSeconds(12);
    private static final Duration TICK = SimulatedNodes.SLOTS.tick();
    private static final int COPIES = 3;

    /** A node that appears to be joining is not relied on, and may be replaced. */
    @ParameterizedTest
    @ValueSource(longs = {1, 7, 20, 26, 35, 37})
    void allNodesSoonSeeEachOtherAsActive(long seed) {
        Scenario scenario = new Scenario(SimulationOptions.calm(seed, 3));
        scenario.pass(Duration.ofSeconds(1));
        for (int machine = 0; machine < 3; machine++) {
            Node node = scenario.machine(machine).node().orElseThrow();
            assertThat(scenario.join(node.status()).nodes()).as("what node-%d knows", machine)
                    .extracting(NodeStatus.Peer::state).containsOnly(NodeState.ACTIVE);
        }
    }

    @Test
    void nodesReportTheReasonAndNumberOfReconfigurations() {
        Scenario scenario = acquainted(SimulationOptions.calm(3, 3).withSpares(2, COPIES));
        scenario.cluster().boot(scenario.machine(3));
        scenario.until(scenario.cluster()::isSettled);
        scenario.pass(UNTIL_ACQUAINTED);
        assertThat(scenario.world().changes().stream().mapToInt(change -> change.end().decided()).sum())
                .isEqualTo(slotsOf(scenario, 3).size());
        assertThat(reported(scenario)).as("a nearer node joins").containsExactly(ReconfigurationReason.JOIN);

        scenario.machine(3).drain(scenario.machine(3)::depart);
        scenario.until(() -> scenario.machine(3).hasDeparted() && scenario.cluster().isSettled());
        assertThat(reported(scenario)).as("a member drains").containsExactly(ReconfigurationReason.DRAIN);

        scenario.cluster().boot(scenario.machine(4));
        scenario.until(scenario.cluster()::isSettled);
        scenario.pass(UNTIL_ACQUAINTED);
        scenario.world().changes().clear();
        scenario.machine(0).crash();
        scenario.machine(0).depart();
        scenario.until(scenario.cluster()::isSettled);
        assertThat(reported(scenario)).as("a member stays away").containsExactly(ReconfigurationReason.LOSS);

        scenario.put(1, "key", "hello");
        scenario.delete(1, "key");
        scenario.pass(SimulatedNodes.SLOTS.renewAfter().minusSeconds(5));
        scenario.until(() -> scenario.world().changes().stream().anyMatch(change -> change.end().decided() > 0));
        assertThat(reported(scenario)).as("a slot has a tombstone").containsExactly(ReconfigurationReason.TOMBSTONES);
    }

    /** All members forget that one of them proposed a joining replica, but not that they accepted the proposal. */
    @Test
    void whatAProposerLeftOpenIsFinished() {
        Scenario scenario = acquainted(SimulationOptions.calm(3, 3).withSpares(1, COPIES).withSlotBits(1));
        List<Machine> members = scenario.cluster().present();
        scenario.cluster().boot(scenario.machine(3));
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(50), 0, 0, 0, 0));
        scenario.until(() -> members.stream().anyMatch(member -> hasAccepted(scenario, member)));
        members.forEach(Machine::crash);
        scenario.world().changes().clear();
        members.forEach(scenario.cluster()::boot);
        scenario.until(scenario.cluster()::isSettled);
        assertThat(reported(scenario)).contains(ReconfigurationReason.UNDECIDED);
    }

    /** The only member has a disk that is too slow for any decision. */
    @Test
    void aChangeThatFailsWaitsLongerEachTime() {
        Scenario scenario = acquainted(SimulationOptions.calm(3, 1).withSpares(1, 1));
        scenario.machine(0).disk().health(new DiskHealth(Duration.ofSeconds(3), 0, 0));
        scenario.cluster().boot(scenario.machine(1));
        scenario.pass(TICK.multipliedBy(62));
        List<MemberChange> failed = List.copyOf(scenario.world().changes());
        assertThat(failed).allMatch(change -> change.end().decided() == 0);
        List<Duration> pauses = IntStream.range(1, failed.size())
                .mapToObj(i -> Duration.ofNanos(failed.get(i).atNanos() - failed.get(i - 1).atNanos())).toList();
        assertThat(pauses).zipSatisfy(List.of(2, 4, 8, 16, 16),
                (pause, ticks) -> assertThat(pause).isGreaterThan(TICK.multipliedBy(ticks)));
        scenario.machine(0).disk().health(DiskHealth.GOOD);
        scenario.until(scenario.cluster()::isSettled);
    }

    /** The member that is replaced second is not asked to vote. */
    @Test
    void twoOfFiveMembersThatAreLostAreReplacedOneAfterTheOther() {
        Scenario scenario = acquainted(SimulationOptions.calm(3, 5).withSpares(2, 5));
        Stream.of(0, 1).map(scenario::machine).forEach(lost -> {
            lost.crash();
            lost.depart();
        });
        Stream.of(5, 6).map(scenario::machine).forEach(scenario.cluster()::boot);
        scenario.until(scenario.cluster()::isSettled);
    }

    /**
     * Two nodes drain, and their replacements have slow disks; the draining nodes may be stopped before they finish.
     */
    @Test
    void slotsThatWouldLoseTheirMajorityComeFirst() {
        // The share in a single run depends on its timing, and varies between a tenth and nine tenths.
        assertThat(IntStream.rangeClosed(1, 8).mapToDouble(this::shareOfSafeSlotsThatDidNotWait).average()
                .orElseThrow()).isLessThan(2.0 / 3);
    }

    private double shareOfSafeSlotsThatDidNotWait(int seed) {
        Scenario scenario = acquainted(SimulationOptions.calm(seed, 6).withSlotBits(6));
        Set<Slot> ofOne = slotsOf(scenario, 0);
        Set<Slot> ofTheOther = slotsOf(scenario, 1);
        List<Slot> endangered = ofOne.stream().filter(ofTheOther::contains).toList();
        List<Slot> safe = Stream.concat(ofOne.stream(), ofTheOther.stream())
                .filter(slot -> !endangered.contains(slot)).toList();
        IntStream.range(2, 6).mapToObj(scenario::machine)
                .forEach(machine -> machine.disk().health(new DiskHealth(Duration.ofMillis(300), 0, 0)));
        Stream.of(0, 1).map(scenario::machine).forEach(departing -> departing.drain(() -> {}));
        scenario.until(() -> endangered.stream().noneMatch(slot -> newest(scenario, slot).epoch() == 1));
        assertThat(endangered).isNotEmpty();
        return (double) safe.stream().filter(slot -> newest(scenario, slot).epoch() > 1).count() / safe.size();
    }

    /** A reconfiguration must not leak timers. */
    @Test
    void aNodeIsNoBusierAfterManyChangesThanBefore() {
        Scenario scenario = acquainted(SimulationOptions.calm(1, 1).withSpares(1, 1));
        Machine other = scenario.machine(1);
        long before = eventsOfAMinute(scenario);
        for (int i = 0; i < 5; i++) {
            scenario.cluster().boot(other);
            scenario.until(scenario.cluster()::isSettled);
            other.drain(other::depart);
            scenario.until(other::hasDeparted);
            other.crash();
        }
        scenario.pass(UNTIL_ACQUAINTED);
        assertThat(eventsOfAMinute(scenario)).isCloseTo(before, withinPercentage(10));
    }

    private static long eventsOfAMinute(Scenario scenario) {
        long before = scenario.world().scheduler().eventsRun();
        scenario.pass(Duration.ofMinutes(1));
        return scenario.world().scheduler().eventsRun() - before;
    }

    private static Scenario acquainted(SimulationOptions options) {
        Scenario scenario = new Scenario(options);
        scenario.pass(UNTIL_ACQUAINTED);
        return scenario;
    }

    /** The reasons for the reconfigurations since the last call. */
    private static Set<ReconfigurationReason> reported(Scenario scenario) {
        List<MemberChange> changes = scenario.world().changes();
        Set<ReconfigurationReason> reasons = changes.stream().filter(change -> change.end().decided() > 0)
                .map(change -> change.end().reason()).collect(Collectors.toSet());
        changes.clear();
        return reasons;
    }

    private static boolean hasAccepted(Scenario scenario, Machine machine) {
        return slots(scenario).anyMatch(slot -> scenario.cluster().state(machine, slot).map(SlotState::accepted)
                .isPresent());
    }

    private static Set<Slot> slotsOf(Scenario scenario, int machine) {
        Member member = scenario.machine(machine).member();
        return slots(scenario).filter(slot -> newest(scenario, slot).contains(member)).collect(Collectors.toSet());
    }

    private static Configuration newest(Scenario scenario, Slot slot) {
        return scenario.cluster().configurations(slot).getFirst();
    }

    private static Stream<Slot> slots(Scenario scenario) {
        return IntStream.range(0, scenario.cluster().bootstrapRecord().slots().count()).mapToObj(Slot::new);
    }
}
