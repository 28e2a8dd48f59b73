package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.scenarios.RecoveryTest;
import io.kadmos.simulation.script.Scenario;

/** Tests a disk that hangs or has persistent read errors: its node reports the problem, and other nodes take over. */
@Tag("long")
class HangingDiskTest {

    private static final String KEY = "greeting";
    private static final Duration REPLACE_AFTER = SimulatedNodes.SLOTS.replaceAfter();

    private final Scenario scenario = new Scenario(SimulationOptions.calm(3, 5).withSpares(0, 3));
    private final Machine hanging = scenario.machine(1);

    @Test
    void aNodeWhoseDiskHangsIsNotReadyWithinFiveSecondsAndReadyAgainAfterwards() {
        scenario.put(1, KEY, "hello");
        hanging.disk().hang(true);
        scenario.put(1, KEY, "again");
        scenario.pass(Duration.ofSeconds(5));
        hanging.askReadiness();
        scenario.pass(Duration.ofMillis(10));
        assertThat(hanging.says(Readiness.Reason.DISK_STALLED)).as("%s", hanging).isTrue();
        hanging.disk().hang(false);
        scenario.untilReady();
        assertThat(slotsOfTheHanging()).as("a short trouble moves no slot").isPositive();
    }

    /** An operator who sees that all copies are present will empty the next disk. */
    @Test
    void noNodeCountsItAsACopy() {
        Scenario three = new Scenario(SimulationOptions.calm(3, 3));
        three.machine(1).disk().hang(true);
        three.put(1, KEY, "hello");
        three.pass(Duration.ofSeconds(6));
        for (int node = 0; node < 3; node++) {
            var status = three.machine(node).node().orElseThrow().status();
            three.until(status::isDone);
            assertThat(status.join().slots().underReplicated()).isEqualTo(SimulationOptions.FEW_SLOTS.count());
        }
    }

    @Test
    void itsSlotsGoToOthersAndAnotherNodeCanDrainMeanwhile() {
        for (int i = 0; i < 20; i++) {
            assertThat(scenario.put(i % 5, "key-" + i, "v")).isInstanceOf(Written.class);
        }
        hanging.disk().hang(true);
        boolean[] drained = new boolean[1];
        scenario.machine(2).drain(() -> drained[0] = true);
        scenario.pass(REPLACE_AFTER.multipliedBy(4));
        scenario.until(() -> slotsOfTheHanging() == 0);
        scenario.until(() -> drained[0]);
        for (int i = 0; i < 20; i++) {
            assertThat(scenario.put(0, "key-" + i, "w")).isInstanceOf(Written.class);
        }
    }

    @Test
    void aNodeAbandonsADiskWithPersistentReadErrors() {
        scenario.put(0, KEY, "hello");
        Slot slot = SimulationOptions.FEW_SLOTS.slotOf(Key.of(KEY).id());
        Machine failing = scenario.cluster().members(Key.of(KEY)).getFirst();
        failing.disk().wear(new RowName(DurableRows.nameOf(slot, Key.of(KEY))));
        var _ = scenario.machine(0).node().orElseThrow().list(slot, null, Call.within(Scenario.TIMEOUT));
        scenario.pass(REPLACE_AFTER.plusSeconds(2));
        failing.askReadiness();
        scenario.pass(Duration.ofMillis(10));
        assertThat(failing.says(Readiness.Reason.DISK_WORN)).as("%s", failing).isTrue();
        scenario.until(() -> !scenario.cluster().members(Key.of(KEY)).contains(failing));
        assertThat(RecoveryTest.text(scenario.get(0, KEY))).isEqualTo("hello");
    }

    private long slotsOfTheHanging() {
        return IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new)
                .filter(slot -> scenario.cluster().configurations(slot).getFirst().contains(hanging.member())).count();
    }
}
