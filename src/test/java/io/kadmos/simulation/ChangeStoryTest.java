package io.kadmos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that slots stay available whatever happens to the most recently chosen joining replica. */
class ChangeStoryTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSlotGoesOnWithoutANewcomerWhoseDiskIsLostAtOnce(long seed) {
        assertThat(ChangeStories.newcomerLost(seed)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSlotGoesOnWithoutANewcomerThatLeftWhileItsMembersStoodStill(long seed) {
        assertThat(ChangeStories.newcomerGone(seed)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aNewcomerDoesNotLeaveBeforeItHasHeardThatItWasDecidedUpon(long seed) {
        assertThat(ChangeStories.newcomerUntold(seed)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void ofTwoHalvesOneGoesOn(long seed) {
        assertThat(ChangeStories.twoHalves(seed)).isEqualTo(Ending.HELD);
    }
}
