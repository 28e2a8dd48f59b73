package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Scenario;

/** A cluster has grown from one node, which is its own only seed. The others restart while it is down (F7). */
final class AbsentMembersTest {

    private Scenario scenario = alone(3);
    private Machine first = scenario.machine(0);

    @ParameterizedTest
    @CsvSource({"3, 0, 1", "3, 0, 3", "3, 120, 1", "3, 120, 3", "4, 300, 1", "4, 300, 3"})
    void aNodeThatHasLostItsDiskBootstrapsNoSecondCluster(int nodes, int secondsDown, int restarts) {
        grow(nodes);
        var cluster = status(first).clusterId();
        for (int seconds : List.of(3, 17, 41)) {
            first.crash();
            first.loseDisk(scenario.cluster().newDisk());
            scenario.pass(Duration.ofSeconds(secondsDown));
            for (int i = 0; i < restarts; i++) {
                restartOthers();
                scenario.pass(Duration.ofSeconds(seconds));
            }

            first.boot(first.endpoint());
            scenario.pass(Duration.ofSeconds(15));

            assertThat(status(first).clusterId()).isEqualTo(cluster);
            scenario.pass(Duration.ofMinutes(2));
        }
    }

    @Test
    void aDeadMemberKeepsItsNameAndCostsAsLittleAsBeforeTheRestart() {
        grow(3);
        first.crash();
        scenario.pass(Duration.ofMinutes(1));
        int before = datagramsPerMinute();

        restartOthers();
        scenario.pass(Duration.ofMinutes(2));

        assertThat(status(scenario.machine(1)).nodes()).filteredOn(node -> node.state() == NodeState.SUSPECT)
                .extracting(NodeStatus.Peer::name, NodeStatus.Peer::disk)
                .containsExactly(tuple(first.identity().name(), first.label()));
        assertThat(datagramsPerMinute()).isPositive().isLessThan(2 * before);
    }

    @ParameterizedTest
    @CsvSource({"drained", "drained meanwhile", "force-removed", "replaced a month ago"})
    void aFormerMemberGetsNoDatagrams(String how) {
        grow(5);
        if (how.equals("drained meanwhile")) {
            scenario.machine(4).crash();
        }
        if (how.startsWith("drained")) {
            first.drain(first::crash);
            scenario.until(() -> !first.isUp());
        } else {
            first.crash();
        }
        scenario.pass(Duration.ofSeconds(10));
        if (how.equals("force-removed")) {
            scenario.join(scenario.machine(1).node().orElseThrow()
                    .recover(new RecoveryOrder(Set.of(first.member()), RecoveryOrder.Intent.FORCE_REMOVE)));
        }
        scenario.pass(Duration.ofMinutes(5));
        if (how.startsWith("replaced")) {
            others().forEach(machine -> machine.stepClock(Duration.ofDays(31)));
        }

        first.depart(); // it is no longer a seed
        restartOthers();
        scenario.pass(Duration.ofMinutes(2));

        assertThat(datagramsPerMinute()).isZero();
        assertThat(status(scenario.machine(4)).nodes()).hasSize(4);
    }

    private static Scenario alone(int machines) {
        return Scenario.beforeBootstrap(SimulationOptions.calm(1, 1).withSpares(machines - 1, 3));
    }

    private void grow(int nodes) {
        scenario = alone(nodes);
        scenario.cluster().nodes().useOwnOnlySeed();
        scenario.cluster().nodes().useProductionIntervals(Duration.ofMinutes(1)); // seeds are then asked only rarely
        first = scenario.machine(0);
        scenario.cluster().machines().stream().filter(machine -> !machine.isUp()).forEach(scenario.cluster()::boot);
        scenario.pass(Duration.ofMinutes(3));
    }

    private List<Machine> others() {
        return scenario.cluster().machines().stream().skip(1).toList();
    }

    private void restartOthers() {
        others().stream().filter(Machine::isUp).forEach(Machine::crash);
        others().forEach(machine -> machine.boot(machine.endpoint()));
    }

    private int datagramsPerMinute() {
        AtomicInteger datagrams = new AtomicInteger();
        scenario.network().onSend((to, _) -> datagrams.addAndGet(to.equals(first.endpoint()) ? 1 : 0));
        scenario.pass(Duration.ofMinutes(1));
        return datagrams.get();
    }

    private NodeStatus status(Machine machine) {
        return scenario.join(machine.node().orElseThrow().status());
    }
}
