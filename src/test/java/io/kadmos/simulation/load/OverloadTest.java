package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.simulation.script.Ending;

/** Tests that overload ends: after each {@link Disturbance}, 99% of the requests succeed again within 15 s. */
@Tag("long")
class OverloadTest {

    @Test
    void fiveNodesRecoverFromEveryDisturbance() {
        assertThat(OverloadScenarios.recovery(1, Capacity.OF_5, Disturbance.values())).isEqualTo(Ending.HELD);
    }

    @Test
    void twentyNodesRecoverFromEveryDisturbance() {
        assertThat(OverloadScenarios.recovery(1, Capacity.OF_20, Disturbance.values())).isEqualTo(Ending.HELD);
    }

    @Test
    @Tag("search")
    void sixtyNodesRecoverFromEveryDisturbance() {
        assertThat(OverloadScenarios.recovery(1, Capacity.OF_60, Disturbance.values())).isEqualTo(Ending.HELD);
    }
}
