package io.kadmos.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.simulation.script.Ending;

/** Tests that slots stay available whatever happens to the most recently chosen joining replica. */
@Tag("long")
class ReconfigurationScenariosTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSlotContinuesWithoutAJoinerWhoseDiskIsLostAtOnce(long seed) {
        assertThat(ReconfigurationScenarios.joinerLost(seed)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSlotContinuesWithoutAJoinerThatLeftWhileItsMembersStoodStill(long seed) {
        assertThat(ReconfigurationScenarios.joinerGone(seed)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aJoinerDoesNotLeaveBeforeItHasHeardThatItWasDecidedUpon(long seed) {
        assertThat(ReconfigurationScenarios.joinerUnreported(seed)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void ofTwoHalvesOneContinues(long seed) {
        assertThat(ReconfigurationScenarios.twoHalves(seed)).isEqualTo(Ending.HELD);
    }
}
