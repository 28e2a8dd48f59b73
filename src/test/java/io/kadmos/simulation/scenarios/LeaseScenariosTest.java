package io.kadmos.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.script.Ending;

/** Tests that a value exists until its TTL passes and then expires, whatever the clocks show (protocol.md G6). */
@Tag("long")
class LeaseScenariosTest {

    private static final int YEARS = 24 * 3_650;

    @Test
    void onlyAShorterTtlMovesAConfirmedExpiryBack() {
        assertThat(LeaseScenarios.delayedRenewal(1)).isEqualTo(Ending.HELD);
    }

    @Test
    void aNodeWithAWrongClockSweepsNothing() {
        assertThat(LeaseScenarios.sweptByAWrongClock(1)).isEqualTo(Ending.HELD);
    }

    @Test
    void aNodeWithAWrongClockGivesNoLeaseThatIsOver() {
        assertThat(LeaseScenarios.leasedByAWrongClock(1)).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "1, -3", "1, " + YEARS, "2, 3", "2, -3", "3, 3", "3, -3", "3, " + YEARS, "3, -" + YEARS,
            "5, 3"})
    void leasesHoldWhenOneClockSteps(int machines, int hours) {
        assertThat(LeaseScenarios.clocksStep(SimulationOptions.calm(1, machines), List.of(0),
                Duration.ofHours(hours))).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "2, -3", "3, 3", "3, -3", "3, " + YEARS, "3, -" + YEARS, "5, 3"})
    void leasesHoldWhenAllClocksStep(int machines, int hours) {
        assertThat(LeaseScenarios.clocksStep(SimulationOptions.calm(1, machines),
                IntStream.range(0, machines).boxed().toList(), Duration.ofHours(hours))).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "2, -3", "3, 3", "3, -3", "3, " + YEARS, "3, -" + YEARS, "5, 3"})
    void leasesHoldWhenANodeStartsWithAWrongClock(int machines, int hours) {
        assertThat(LeaseScenarios.startsWithAWrongClock(machines, Duration.ofHours(hours))).isEqualTo(Ending.HELD);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, -3, YEARS})
    void twoNodesThatStartWithOneWrongTimeAreNoMajority(int hours) {
        assertThat(LeaseScenarios.twoStartWithOneWrongTime(Duration.ofHours(hours))).isEqualTo(Ending.HELD);
    }
}
