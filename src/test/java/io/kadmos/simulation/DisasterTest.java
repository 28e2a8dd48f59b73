package io.kadmos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.scenarios.RecoveryTest;
import io.kadmos.simulation.script.Scenario;

/**
 * Random runs with more faults than the protocol survives unaided, while slots move. An operator follows the documented
 * recovery procedure. Afterwards, every value with a surviving replica must be present, and every key must be writable
 * (protocol.md §8, R18).
 */
@ParameterizedClass
@MethodSource("seeds")
@Tag("long")
class DisasterTest {

    private static final List<String> KEYS = IntStream.range(0, 24).mapToObj(i -> "key-" + i).toList();
    private static final Duration UNTIL_NOTICED = Duration.ofSeconds(15);

    private final RandomGenerator random;
    private final Scenario scenario;
    private final Cluster cluster;

    DisasterTest(long seed) {
        random = new SplittableRandom(seed);
        int machines = random.nextInt(1, 7);
        scenario = new Scenario(SimulationOptions.calm(seed, machines)
                .withSpares(random.nextInt(1, 3), random.nextInt(1, machines + 1)).withTinyCache());
        cluster = scenario.cluster();
        writeEveryKey();
        scenario.network()
                .conditions(new NetworkConditions(Duration.ofMillis(random.nextInt(1, 100)), 0, 0.02, 0.02, 0));
        cluster.machines().forEach(cluster::boot);
        scenario.untilReady();
        scenario.pass(Duration.ofMillis(random.nextInt(4_000)));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("simulation.disasters", 40));
    }

    @Test
    void recoversFromLosingAllMachinesButOne() {
        for (Machine lost : some(cluster.present(), random.nextInt(1, cluster.present().size()))) {
            lost.crash();
            lost.depart();
        }
        List<String> left = calmDown();

        recover();

        expectWholeWith(left);
    }

    @Test
    void recoversFromCorruptionOfAnyCopiesOfARow() {
        Key key = Key.of(KEYS.getFirst());
        some(cluster.present(), 1 + random.nextInt(cluster.present().size())).stream()
                .filter(machine -> cluster.durable(machine, key).isPresent())
                .forEach(machine -> machine.disk().corrupt(new RowName(DurableRows.nameOf(slot(key), key))));
        List<String> left = calmDown();

        recover();
        if (scenario.get(anyMachine(), key.text()) instanceof NotApplied) {
            scenario.join(anyNode().discardCorruptCopies(key, Call.within(Scenario.TIMEOUT)));
        }

        expectWholeWith(left);
    }

    /**
     * A node that rejects its disk gets an empty one. One initial member is spared, because otherwise the nodes would
     * bootstrap a new cluster.
     */
    @Test
    void survivesCorruptMetadataOnAllMachinesButOne() {
        List<Machine> others = cluster.present().stream().filter(machine -> machine.index() > 0).toList();
        for (Machine corrupted : some(others, 1 + random.nextInt(others.size()))) {
            corrupted.spoilDisk(cluster.newDisk());
            cluster.boot(corrupted);
        }
        List<String> left = calmDown();

        recover();

        expectWholeWith(left);
    }

    /** Returns the keys for which a replica has an intact row afterwards. */
    private List<String> calmDown() {
        scenario.network().calm();
        scenario.pass(UNTIL_NOTICED);
        return KEYS.stream().filter(key -> cluster.present().stream().anyMatch(each -> holds(each, Key.of(key))))
                .toList();
    }

    private boolean holds(Machine machine, Key key) {
        return cluster.durable(machine, key).isPresent() && cluster.state(machine, slot(key))
                .map(state -> state.replica() != ReplicaState.INACTIVE)
                .orElseGet(() -> cluster.bootstrapRecord().configuration(slot(key)).contains(machine.member()));
    }

    private void recover() {
        Node through = anyNode();
        RecoveryOutcome.Report preview = report(through, new RecoveryOrder(Set.of(), Intent.PREVIEW));
        report(through, new RecoveryOrder(Set.copyOf(preview.missing()), Intent.ACT));
    }

    private RecoveryOutcome.Report report(Node through, RecoveryOrder order) {
        RecoveryOutcome outcome = scenario.join(through.recover(order));
        assertThat(outcome).isInstanceOf(RecoveryOutcome.Report.class);
        return (RecoveryOutcome.Report) outcome;
    }

    private void expectWholeWith(List<String> left) {
        scenario.pass(Simulation.LIVENESS_BOUND);
        assertThat(cluster.unsettled()).isEmpty();
        for (String key : KEYS) {
            assertThat(RecoveryTest.text(scenario.get(anyMachine(), key))).as(key)
                    .isIn(left.contains(key) ? List.of(key) : List.of(key, "nothing"));
        }
        writeEveryKey();
        assertThat(scenario.world().findings().all()).isEmpty();
    }

    private void writeEveryKey() {
        KEYS.forEach(key -> assertThat(scenario.put(anyMachine(), key, key)).as(key).isInstanceOf(Written.class));
    }

    private List<Machine> some(List<Machine> machines, int count) {
        List<Machine> shuffled = new ArrayList<>(machines);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }

    private int anyMachine() {
        return some(cluster.present(), 1).getFirst().index();
    }

    private Node anyNode() {
        return scenario.machine(anyMachine()).node().orElseThrow();
    }

    private static Slot slot(Key key) {
        return SimulationOptions.FEW_SLOTS.slotOf(key.id());
    }
}
