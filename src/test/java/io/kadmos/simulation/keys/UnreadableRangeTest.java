package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests that persistent read errors in one range do not affect the other keys of the slot (protocol.md C9). */
class UnreadableRangeTest {

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 2"})
    void whenTombstonesAskForANewEpoch(int members, int worn) {
        goesOn(members, worn, story -> story.otherKeys(3).subList(1, 3).forEach(key -> story.delete(0, key)));
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 1", "3, 2"})
    void whenASoundMemberDrainsAndNobodyTakesItsPlace(int members, int worn) {
        goesOn(members, worn, story -> story.drain(members - 1));
    }

    private static void goesOn(int members, int worn, Consumer<ScriptedScenario> change) {
        ScriptedScenario story = new ScriptedScenario(SimulationOptions.calm(3, members).withSpares(0, members),
                List.of());
        story.put(0, "hello");
        story.otherKeys(3).forEach(key -> story.put(0, key, "other"));
        story.pass(SimulatedNodes.SLOTS.forgetAfter());
        RowName row = new RowName(DurableRows.nameOf(story.slot(), Key.of(story.otherKeys(1).getFirst())));
        story.cluster().machines().subList(0, worn).forEach(machine -> machine.disk().wear(row));

        change.accept(story);
        story.pass(Duration.ofMinutes(1));

        assertThat(story.read(0)).isEqualTo("hello");
    }
}
