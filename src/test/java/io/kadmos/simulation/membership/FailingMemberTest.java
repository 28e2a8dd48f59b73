package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.record.Slot;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.script.Scenario;

/** Tests that a member with too much downtime loses its slots, and that a member that only restarts keeps them. */
@Tag("long")
class FailingMemberTest {

    private static final Duration REPLACE_AFTER = SimulatedNodes.SLOTS.replaceAfter();

    private final Scenario scenario = new Scenario(SimulationOptions.calm(3, 5).withSpares(0, 3));
    private final Machine failing = scenario.machine(1);

    /** The other nodes notice every start of the member, so it is never unresponsive for long. */
    @ParameterizedTest
    @CsvSource({"300, 6000", "3000, 6000", "800, 1500", "6000, 14000"})
    void aMemberThatCrashesAgainAndAgainIsReplaced(int upMillis, int downMillis) {
        assertThat(slotsOfTheFailing()).isPositive();
        loop(REPLACE_AFTER.multipliedBy(8), Duration.ofMillis(upMillis), Duration.ofMillis(downMillis));
        assertThat(slotsOfTheFailing()).as("slots that still name a member that does not stay up").isZero();
    }

    @Test
    void aMemberThatStaysUpIsGivenItsSlotsAgain() {
        loop(REPLACE_AFTER.multipliedBy(8), Duration.ofMillis(300), Duration.ofSeconds(6));
        scenario.until(scenario.cluster()::isSettled);
        assertThat(slotsOfTheFailing()).isPositive();
    }

    @Test
    void aMemberThatIsRestartedNowAndThenKeepsItsSlots() {
        long before = slotsOfTheFailing();
        loop(REPLACE_AFTER.multipliedBy(8), Duration.ofSeconds(10), Duration.ofSeconds(4));
        assertThat(slotsOfTheFailing()).isEqualTo(before);
        assertThat(IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new)
                .map(slot -> scenario.cluster().configurations(slot).getFirst().epoch())).containsOnly(1);
    }

    private void loop(Duration total, Duration up, Duration down) {
        for (Duration passed = Duration.ZERO; passed.compareTo(total) < 0; passed = passed.plus(up).plus(down)) {
            failing.crash();
            scenario.pass(down);
            scenario.cluster().boot(failing);
            scenario.pass(up);
        }
    }

    private long slotsOfTheFailing() {
        return IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new)
                .filter(slot -> scenario.cluster().configurations(slot).getFirst().contains(failing.member())).count();
    }
}
