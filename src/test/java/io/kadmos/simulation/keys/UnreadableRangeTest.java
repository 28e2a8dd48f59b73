package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests that persistent read errors in one range do not affect the other keys of the slot (protocol.md C9). */
@Tag("long")
class UnreadableRangeTest {

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 2"})
    void otherKeysSurviveAnEpochForTombstoneCollection(int members, int failing) {
        goesOn(members, failing, script -> script.otherKeys(3).subList(1, 3).forEach(key -> script.delete(0, key)));
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 1", "3, 2"})
    void otherKeysSurviveADrainWithoutReplacement(int members, int failing) {
        goesOn(members, failing, script -> script.drain(members - 1));
    }

    private static void goesOn(int members, int failing, Consumer<ScriptedScenario> change) {
        ScriptedScenario script = new ScriptedScenario(SimulationOptions.calm(3, members).withSpares(0, members),
                List.of());
        script.put(0, "hello");
        script.otherKeys(3).forEach(key -> script.put(0, key, "other"));
        script.pass(SimulatedNodes.SLOTS.forgetAfter());
        RowName row = new RowName(DurableRows.nameOf(script.slot(), Key.of(script.otherKeys(1).getFirst())));
        script.cluster().machines().subList(0, failing).forEach(machine -> machine.disk().wear(row));

        change.accept(script);
        script.pass(Duration.ofMinutes(1));

        assertThat(script.read(0)).isEqualTo("hello");
    }
}
