package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Scenario;

/** When no node reports {@code catchingUp} after a long absence, every key has all its copies. */
final class CatchingUpTest {

    private static final int ABSENT = 2;

    private final List<Key> written = new ArrayList<>();

    @ParameterizedTest(name = "{displayName} {0}")
    @ValueSource(longs = {1, 2, 3})
    void noCopyIsMissingAfterALongPartition(long seed) {
        Scenario scenario = settled(seed);
        Partition partition = scenario.isolate(ABSENT);
        write(scenario, 200);
        scenario.network().heal(partition);
        assertFullyReplicatedOnceReported(scenario);
    }

    @ParameterizedTest(name = "{displayName} {0}")
    @ValueSource(longs = {1, 2, 3})
    void noCopyIsMissingAfterARestart(long seed) {
        Scenario scenario = settled(seed);
        scenario.machine(ABSENT).crash();
        write(scenario, 200);
        scenario.machine(ABSENT).boot(scenario.machine(ABSENT).endpoint());
        scenario.untilReady();
        assertFullyReplicatedOnceReported(scenario);
    }

    @ParameterizedTest(name = "{displayName} {0}")
    @ValueSource(longs = {1, 2, 3})
    void noCopyIsMissingAfterALongFreeze(long seed) {
        Scenario scenario = settled(seed);
        Partition partition = scenario.isolate(ABSENT);
        scenario.machine(ABSENT).freeze(Duration.ofMinutes(1));
        write(scenario, 200);
        scenario.pass(Duration.ofSeconds(5));
        scenario.network().heal(partition);
        scenario.machine(ABSENT).wake();
        assertFullyReplicatedOnceReported(scenario);
    }

    private static Scenario settled(long seed) {
        Scenario scenario = new Scenario(seed, 3);
        scenario.pass(Duration.ofSeconds(30));
        return scenario;
    }

    private void write(Scenario scenario, int keys) {
        for (int i = 0; i < keys; i++) {
            if (scenario.put(0, "key-" + i, "v") instanceof Written) {
                written.add(Key.of("key-" + i));
            }
            scenario.pass(Duration.ofMillis(100));
        }
    }

    private void assertFullyReplicatedOnceReported(Scenario scenario) {
        assertThat(written).as("the writes that the other two nodes have acknowledged").hasSizeGreaterThan(100);
        scenario.until(() -> IntStream.range(0, 3)
                .allMatch(machine -> reportsFullReplication(scenario.join(node(scenario, machine).status()))));
        var placements = written.stream().map(key -> node(scenario, 0).placement(key, Call.within(Scenario.TIMEOUT)))
                .toList();
        assertThat(IntStream.range(0, written.size()).filter(key -> scenario.join(placements.get(key)).orElseThrow()
                .replicas().stream().anyMatch(each -> each.version().isEmpty())).boxed().map(String::valueOf)
                .collect(Collectors.joining(" ")))
                .as("the numbers of the keys that lack a copy").isEmpty();
    }

    private static boolean reportsFullReplication(NodeStatus status) {
        return !status.transfers().isCatchingUp() && status.slots().underReplicated() == 0
                && status.slots().active() == status.slots().total() && !status.placement().hasMovesAhead()
                && status.transfers().incoming().slotsToGo() == 0 && status.transfers().outgoing().slotsToGo() == 0
                && status.placement().brokenLinks().isEmpty()
                && status.nodes().stream().allMatch(node -> node.state() == NodeState.ACTIVE);
    }

    private static Node node(Scenario scenario, int machine) {
        return scenario.machine(machine).node().orElseThrow();
    }
}
