package io.kadmos.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.simulation.script.Ending;

/**
 * Tests that clients can write and read whatever the clocks show, and that the version of a write is close to the real
 * time of the write (protocol.md W14).
 */
@Tag("long")
class ClockScenariosTest {

    @ParameterizedTest
    @ValueSource(longs = {25, 48, 24 * 365, 24 * 365 * 1_000, 24 * 365 * 2_000})
    void rejectsAForgedTimestamp(long hoursLater) {
        assertThat(ClockScenarios.readingFromTheFuture(1, Duration.ofHours(hoursLater))).isEqualTo(Ending.HELD);
    }

    @Test
    void aJoinerLearnsTheTimestampsOfAClusterThatWasAhead() {
        assertThat(ClockScenarios.clusterSetBack(1)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, -3, 30, -30, 24 * 3_650, -24 * 3_650, 24 * 365 * 200})
    void aNodeWithAWrongClockIsActiveAndReportsIt(long hoursAhead) {
        assertThat(ClockScenarios.nodeWithAnotherClock(1, Duration.ofHours(hoursAhead))).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, -3, 30, -30, 24 * 3_650, -24 * 3_650})
    void aStepOfAClockWaitsForTheOthers(long hoursAhead) {
        assertThat(ClockScenarios.clockStepsWhileRunning(1, Duration.ofHours(hoursAhead))).isEqualTo(Ending.HELD);
    }

    @Test
    void aNodeThatStartsAgainAndAgainIsLedNoFurther() {
        assertThat(ClockScenarios.startsAgainWhileYearsAhead(1)).isEqualTo(Ending.HELD);
    }

    @Test
    void aNodeThatHasPromisedToWaitForYearsReportsIt() {
        assertThat(ClockScenarios.promiseYearsAhead(1)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void noNodeFollowsATimeOnWhichClocksDoNotAgree(long seed) {
        assertThat(ClockScenarios.allClocksDiffer(seed)).isEqualTo(Ending.HELD);
    }

    /** With these seeds, the node receives a peer's wall clock time before it learns the time that its peers trust. */
    @ParameterizedTest
    @ValueSource(longs = {3, 26, 32, 52, 82, 92, 120})
    void aNodeThatStartsWhileAllWallClocksAreAheadCountsOnWhatTheOthersDo(long seed) {
        assertThat(ClockScenarios.startWhileAllAreAhead(seed)).isEqualTo(Ending.HELD);
    }
}
