package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Scenario;

/**
 * Tests that the cost of a request is bounded for any number of nodes, and the cost of a repair for any number of keys.
 */
@Tag("long")
class GrowthTest {

    private static final int KEYS = 2_000;

    /**
     * A read contacts two members; a write contacts two and then three. A gateway that is a member sends no datagram to
     * itself, and its early ACCEPT shares a datagram with the PREPARE.
     */
    @ParameterizedTest
    @ValueSource(ints = {3, 5, 9, 25})
    void aRequestGoesToTheMembersOfItsSlotAndNowhereElse(int size) {
        Scenario nodes = new Scenario(SimulationOptions.calm(1, size));
        nodes.pass(Duration.ofSeconds(20));
        nodes.hurry();
        double write = datagrams(nodes,
                i -> assertThat(nodes.put(i % size, "key-" + i, "value")).isInstanceOf(Written.class));
        double read = datagrams(nodes, i -> assertThat(nodes.get(i % size, "key-" + i)).isInstanceOf(Read.class));
        System.out.printf("%d nodes: %.1f datagrams for a read, %.1f for a write%n", size, read, write);
        assertThat(read).isBetween(1.5, 4.5);
        assertThat(write).isBetween(4.5, 10.5);
    }

    @Test
    void aRepairReadsOnlyTheRowsThatDiffer() {
        Scenario three = new Scenario(SimulationOptions.calm(1, 3).withTinyCache());
        IntStream.range(0, KEYS).forEach(i -> three.put(0, "key-" + i, "value"));
        three.pass(Duration.ofSeconds(20));
        Machine away = three.machine(2);
        Partition without = three.isolate(away.index());
        three.put(0, "missed", "value");
        three.pass(Duration.ofSeconds(3));

        long before = away.disk().reads();
        three.network().heal(without);
        three.pass(Duration.ofSeconds(20));
        assertThat(three.cluster().durable(away, Key.of("missed"))).isPresent();
        assertThat(away.disk().reads() - before).isLessThan(5);
    }

    /** Datagrams per sequential request, excluding what idle nodes send in the same time. */
    private static double datagrams(Scenario nodes, IntConsumer request) {
        long before = nodes.network().carried();
        long beganNanos = nodes.world().scheduler().nowNanos();
        IntStream.range(0, KEYS).forEach(request);
        long busy = nodes.network().carried() - before;
        nodes.pass(Duration.ofNanos(nodes.world().scheduler().nowNanos() - beganNanos));
        long idle = nodes.network().carried() - before - busy;
        return (double) (busy - idle) / KEYS;
    }
}
