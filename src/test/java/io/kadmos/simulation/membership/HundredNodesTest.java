package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.MemberChange;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.script.Scenario;

/**
 * Simulates 100 whole nodes in three zones, with 4,096 slots and the intervals of production. Prints the duration and
 * the cost of each step; all times are virtual.
 */
@Tag("long")
@Tag("extended")
class HundredNodesTest {

    private static final int NODES = 100;
    private static final int COPIES = 3;
    private static final int KEYS = 100;
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final Duration IDLE = Duration.ofSeconds(30);

    @Test
    void bootstrapsGrowsDrainsAndSurvivesAZone() {
        Scenario nodes = booted(NODES);
        settle(nodes, "bootstrap");
        IntStream.range(0, KEYS).forEach(i -> assertThat(nodes.put(i, "key-" + i, "a")).isInstanceOf(Written.class));
        double idle = idleDatagrams(nodes);

        nodes.cluster().boot(nodes.machine(NODES));
        settle(nodes, "join");

        Machine departing = nodes.machine(1);
        departing.drain(departing::crash);
        departing.depart();
        settle(nodes, "drain");

        nodes.cluster().present().stream().filter(machine -> machine.index() % COPIES == 0).forEach(machine -> {
            machine.crash();
            machine.depart();
        });
        for (int i = 0; i < KEYS; i++) {
            assertThat(nodes.get(2, "key-" + i)).isInstanceOfSatisfying(Read.class,
                    read -> assertThat(read.value()).isPresent());
            assertThat(nodes.put(2, "key-" + i, "b")).isInstanceOf(Written.class);
        }
        settle(nodes, "loss of a zone, including replace-after");

        Scenario quarter = booted(NODES / 4);
        settle(quarter, "bootstrap of a quarter of the nodes");
        assertThat(idle).as("idle traffic with four times the nodes").isLessThan(2 * idleDatagrams(quarter));
    }

    private static Scenario booted(int machines) {
        Scenario nodes = Scenario.beforeBootstrap(SimulationOptions.calm(1, machines).withSpares(1, COPIES)
                .withSlotBits(SlotSpace.DEFAULT.bits()).with(Topology.THREE_ZONES));
        nodes.cluster().nodes().useProductionIntervals(Duration.ofMinutes(1));
        nodes.cluster().bootAll();
        return nodes;
    }

    private static void settle(Scenario nodes, String after) {
        int known = nodes.world().changes().size();
        long began = nodes.world().scheduler().nowNanos();
        Duration waited = Duration.ZERO;
        while (!nodes.cluster().isSettled()) {
            assertThat(nodes.world().findings().all()).isEmpty();
            assertThat(waited).as(after).isLessThan(TIMEOUT);
            nodes.pass(STEP);
            waited = waited.plus(STEP);
        }
        nodes.cluster().placement().checkAtRest();
        assertThat(nodes.world().findings().all()).isEmpty();
        List<MemberChange> changes = nodes.world().changes().stream().skip(known).toList();
        System.out.printf("%s: settled after %d s, %d replicas copied%n", after,
                Duration.ofNanos(nodes.world().scheduler().nowNanos() - began).toSeconds(),
                changes.stream().mapToInt(change -> change.end().decided()).sum());
    }

    private static double idleDatagrams(Scenario nodes) {
        nodes.pass(IDLE);
        long before = nodes.network().carried();
        nodes.pass(IDLE);
        int machines = nodes.cluster().present().size();
        double rate = (double) (nodes.network().carried() - before) / machines / IDLE.toSeconds();
        System.out.printf("%d idle nodes: %.1f datagrams per node and second%n", machines, rate);
        return rate;
    }
}
