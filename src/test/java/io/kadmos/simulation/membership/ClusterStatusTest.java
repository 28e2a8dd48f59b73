package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.status.DuplicateNode;
import io.kadmos.http.admin.ClusterView;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.script.Scenario;

/** Tests what nodes report to operators while the members of the cluster change. */
class ClusterStatusTest {

    @ParameterizedTest
    @EnumSource(names = {"NEAREST", "BALANCED"})
    void noNodeThatKnowsOfAJoinIsSettledBeforeTheSlotsHaveMoved(Topology.Rule rule) {
        Scenario nodes = settled(rule);
        nodes.cluster().boot(nodes.machine(3));
        nodes.until(() -> status(nodes, 1).placement().shares().size() == 4);
        assertThat(isSettled(nodes, 1)).isFalse();
        nodes.until(() -> isSettled(nodes, 1));
        assertThat(status(nodes, 1).placement().misplaced()).isZero();
    }

    /** Scripts and commands wait for this flag, so a move that cannot start must not hold it back. */
    @ParameterizedTest
    @ValueSource(strings = {"full disk", "broken link"})
    void movesThatAreBlockedLeaveTheClusterSettled(String obstacle) {
        Scenario nodes = settled(Topology.Rule.BALANCED);
        nodes.machine(3).disk().full(true);
        nodes.cluster().boot(nodes.machine(3));
        nodes.pass(Duration.ofSeconds(10));
        if (obstacle.equals("broken link")) {
            nodes.network().cut((from, to) -> from == 2 && to == 3);
            nodes.pass(Duration.ofSeconds(10));
            nodes.machine(3).disk().full(false);
        }
        nodes.pass(Duration.ofSeconds(30));
        assertThat(status(nodes, 1).placement().misplaced()).isPositive();
        assertThat(isSettled(nodes, 1)).isTrue();
    }

    @Test
    void aForceRemovedNodeIsNotCountedAsSuspect() {
        Scenario nodes = settled(Topology.Rule.BALANCED);
        nodes.machine(2).crash();
        nodes.pass(Duration.ofSeconds(10));
        assertThat(counts(nodes, 1)).containsEntry(NodeState.SUSPECT, 1);
        nodes.join(nodes.machine(0).node().orElseThrow()
                .recover(new RecoveryOrder(Set.of(nodes.machine(2).member()), RecoveryOrder.Intent.FORCE_REMOVE)));
        for (int machine = 0; machine < 2; machine++) {
            assertThat(counts(nodes, machine)).isEqualTo(Map.of(NodeState.ACTIVE, 2, NodeState.GONE, 1));
            assertThat(isSettled(nodes, machine)).isTrue();
        }
    }

    @Test
    void everyNodeNamesAnEmptyNodeWithTheNameOfAMemberUntilItStops() {
        Scenario nodes = new Scenario(1, 3);
        Machine empty = nodes.cluster().copy(nodes.machine(0), 2);
        empty.loseDisk(new DiskId(7, 7));
        empty.boot(empty.endpoint());

        nodes.pass(Duration.ofMinutes(3));
        for (int machine = 0; machine < 3; machine++) {
            assertThat(status(nodes, machine).duplicateNodes())
                    .containsExactly(new DuplicateNode("node-0", empty.endpoint().toString()));
        }
        assertThat(nodes.join(empty.node().orElseThrow().status()).duplicateNodes()).isEmpty();

        empty.crash();
        nodes.pass(Duration.ofSeconds(35));
        assertThat(status(nodes, 1).duplicateNodes()).isEmpty();
    }

    @Test
    void aNodeThatReplacesADeadOneIsNoDuplicateAndItsMovesAreNoOutage() {
        Scenario nodes = settled(Topology.Rule.BALANCED);
        nodes.machine(2).loseDisk(new DiskId(7, 7));
        nodes.cluster().boot(nodes.machine(2));

        for (int step = 0; step < 100; step++) {
            nodes.pass(Duration.ofMillis(200));
            assertThat(status(nodes, 1).duplicateNodes()).isEmpty();
            assertThat(status(nodes, 1).slots().withoutQuorum()).isZero();
        }
        assertThat(status(nodes, 1).slots().underReplicated()).isZero();
    }

    private static Scenario settled(Topology.Rule rule) {
        Scenario nodes = new Scenario(
                SimulationOptions.calm(1, 3).withSpares(1, 3).withSlotBits(5).with(new Topology(rule, 3)));
        nodes.pass(Duration.ofSeconds(5));
        return nodes;
    }

    private static Map<NodeState, Integer> counts(Scenario nodes, int machine) {
        return nodes.join(nodes.machine(machine).node().orElseThrow().measurements()).nodes();
    }

    private static boolean isSettled(Scenario nodes, int machine) {
        return ClusterView.of(status(nodes, machine)).settled();
    }

    private static NodeStatus status(Scenario nodes, int machine) {
        return nodes.join(nodes.machine(machine).node().orElseThrow().status());
    }
}
