package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus.Peer;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.status.SlotActivity;
import io.kadmos.service.StopCheck;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.script.Scenario;

/** Stops a node at the first moment that another node's stop check allows, while a dead node is being replaced. */
@Tag("long")
class CheckedStopTest {

    private static final int MACHINES = 12;
    /** Makes a state transfer last longer than the news of its decision needs to spread. */
    private static final DiskHealth SLOW_DISK = new DiskHealth(Duration.ofMillis(200), 0, 0);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everySlotRecoversWithoutTheStoppedNode(long seed) {
        Scenario scenario = new Scenario(SimulationOptions.calm(seed, MACHINES));
        scenario.pass(Duration.ofSeconds(12));
        List<Machine> members = scenario.cluster().present().stream()
                .filter(machine -> scenario.cluster().configurations(new Slot(0)).getFirst().contains(machine.member()))
                .toList();
        Machine dead = members.get(0);
        Machine target = members.get(1);
        Machine checker = IntStream.range(0, MACHINES).mapToObj(scenario::machine)
                .filter(machine -> !members.contains(machine)).toList().getLast();
        scenario.cluster().present().forEach(machine -> machine.disk().health(SLOW_DISK));
        remove(dead);
        scenario.pass(Duration.ofSeconds(10));

        assertThat(isSafe(scenario, checker, target)).isFalse();
        for (int checks = 0; !isSafe(scenario, checker, target); checks++) {
            assertThat(checks).as("checks until the stop is safe").isLessThan(2_000);
            scenario.pass(Duration.ofMillis(50));
        }
        remove(target);

        scenario.cluster().present().forEach(machine -> machine.disk().health(DiskHealth.GOOD));
        scenario.pass(Duration.ofMinutes(1));
        assertThat(scenario.cluster().unsettled()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"freeze", "crash", "crash and restart of the checker"})
    void aMajorityThatWasJustLostKeepsTheCheckWaitingButNotForMinutes(String fault) {
        Scenario scenario = new Scenario(1, 3);
        Machine target = scenario.machine(0);
        scenario.machine(2).crash();
        scenario.pass(Duration.ofMinutes(3));
        if (fault.equals("freeze")) {
            scenario.machine(1).freeze(Duration.ofMinutes(5));
        } else {
            scenario.machine(1).crash();
        }
        if (fault.endsWith("checker")) {
            target.crash();
            target.boot(target.endpoint());
        }

        scenario.pass(Duration.ofSeconds(9));
        assertThat(isSafe(scenario, target, target)).isFalse();
        scenario.pass(Duration.ofMinutes(2));
        assertThat(isSafe(scenario, target, target)).isTrue();
    }

    @Test
    void membersThatMissOnePollKeepTheCheckWaiting() {
        Scenario scenario = new Scenario(1, 3);
        Machine target = scenario.machine(0);
        scenario.pass(Duration.ofMinutes(3));
        assertThat(isSafe(scenario, target, target)).isTrue();

        scenario.isolate(0);

        assertThat(isSafe(scenario, target, target)).isFalse();
    }

    private static void remove(Machine machine) {
        machine.crash();
        machine.depart();
    }

    private static boolean isSafe(Scenario scenario, Machine checker, Machine target) {
        Node node = checker.node().orElseThrow();
        List<Peer> nodes = scenario.join(node.status()).nodes();
        Peer stopping = nodes.stream().filter(peer -> peer.id().equals(target.member().node())).findAny().orElseThrow();
        Set<Id> responding = scenario.cluster().present().stream().map(machine -> machine.member().node())
                .collect(Collectors.toSet());
        List<SlotActivity> slots = scenario.join(node.slotActivity(responding, Call.within(Scenario.TIMEOUT)));
        return StopCheck.of(stopping, nodes, slots, 3, peer -> responding.contains(peer.id())).safe();
    }
}
