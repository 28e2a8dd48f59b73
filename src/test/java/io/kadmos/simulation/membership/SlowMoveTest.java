package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.channel.Link;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.status.DrainStatus.State;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.script.Scenario;

/** Tests slots of 28 MB, as on a node with 100 GB, and a link of 400 Mbit/s. Both are scaled down by one factor. */
class SlowMoveTest {

    private static final int SCALE = 200;
    private static final int SLOT_BITS = 7;
    private static final int VALUES = 14 << SLOT_BITS;
    private static final String VALUE = "x".repeat(10_000);

    @Test
    void aDrainThatIsCopyingNeverReportsFailure() {
        Scenario scenario = new Scenario(SimulationOptions.calm(1, 2).withSpares(0, 1).withSlotBits(SLOT_BITS));
        for (int i = 0; i < VALUES; i++) {
            assertThat(scenario.put(0, "key-" + i, VALUE)).isInstanceOf(Written.class);
        }
        scenario.network().links(() -> new Link(400.0 / SCALE, 64 << 10));
        scenario.machine(0).disk().volume().scaleUsedBytes(SCALE);
        Node leaving = scenario.machine(0).node().orElseThrow();
        Set<State> states = EnumSet.noneOf(State.class);

        for (int second = 0; second < 120 && !states.contains(State.DRAINED); second++) {
            states.add(scenario.join(leaving.drain()).state());
            scenario.pass(Duration.ofSeconds(1));
        }

        assertThat(states).containsExactly(State.DRAINING, State.DRAINED);
    }
}
