package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Scenario;

/** A node returns with another disk (protocol.md C2, C9, C13). */
class SupersededDiskTest {

    private final List<NodeEvent> moves = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void allSlotsMoveWithinOneTick(long seed) {
        Scenario scenario = new Scenario(seed, 3);
        replaceDisk(scenario);
        scenario.untilReady();

        scenario.pass(SimulatedNodes.SLOTS.tick());

        assertThat(scenario.cluster().unsettled()).isEmpty();
    }

    /** To node-0, the current disk of node-2 looks superseded, because it knows only the previous one. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void slotsComeToRestWhileAMemberKnowsOnlyAnEarlierDisk(long seed) {
        Scenario scenario = new Scenario(seed, 3);
        assertThat(scenario.put(0, "key", "value")).isInstanceOf(Written.class);
        replaceDisk(scenario);
        scenario.untilReady();
        scenario.until(scenario.cluster()::isSettled);
        Partition broken = (from, to) -> from + to == 2 && from != to;
        scenario.network().cut(broken);
        replaceDisk(scenario);
        scenario.pass(Duration.ofSeconds(60));

        scenario.cluster().nodes().onEvent(event -> {
            if (event instanceof NodeEvent.SlotActivated) {
                moves.add(event);
            }
        });
        scenario.pass(Duration.ofSeconds(60));
        assertThat(moves).isEmpty();

        scenario.network().heal(broken);
        scenario.until(scenario.cluster()::isSettled);
        assertThat(scenario.get(2, "key")).isInstanceOfSatisfying(Read.class,
                read -> assertThat(read.value()).isPresent());
    }

    private static void replaceDisk(Scenario scenario) {
        Machine machine = scenario.machine(2);
        machine.loseDisk(scenario.cluster().newDisk());
        scenario.cluster().boot(machine);
    }
}
