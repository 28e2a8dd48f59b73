package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/** Tests fencing tokens in a cluster that has imported a backup of another cluster (protocol.md R24). */
@Tag("long")
class RestoredFencesTest {

    private static final String KEY = "locks/report";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** The greatest token of a cluster that was never restored, after 63 recoveries of the slot. */
    private static final long OLD_CLUSTER = WriteHistory.beginningIn(64 * 65_536 - 1).fence(Long.MAX_VALUE);

    private final Scenario three = new Scenario(SimulationOptions.calm(7, 3));

    @Test
    void tokensOfAClusterThatWasNotRestoredStaySmall() {
        assertThat(fence(three.put(0, KEY, "a"))).isEqualTo((1L << 40) + 1);
    }

    @Test
    void everyGatewayIssuesHigherTokensForNewAndExistingKeys() {
        three.put(0, KEY, "before the import");
        restore(three);
        for (int gateway = 0; gateway < 3; gateway++) {
            assertThat(fence(three.put(gateway, "new-" + gateway, "a"))).isGreaterThan(OLD_CLUSTER);
        }
        assertThat(fence(three.put(2, KEY, "a"))).isGreaterThan(OLD_CLUSTER);
    }

    @Test
    void tokensRiseAndStayDistinctAsDoubles() {
        restore(three);
        List<Long> tokens = IntStream.range(0, 30)
                .mapToObj(i -> fence(i % 3 == 2 ? three.delete(i % 2, KEY) : three.put(i % 3, KEY, "a"))).toList();
        assertThat(tokens.stream().map(Long::doubleValue).toList()).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void tokensRiseAfterTheTombstoneIsCollected() {
        restore(three);
        three.put(0, KEY, "a");
        long deleted = fence(three.delete(0, KEY));
        three.pass(SimulatedNodes.SLOTS.forgetAfter().multipliedBy(4));
        assertThat(three.machine(1).disk().durable().keySet()).noneMatch(RowName::isRecord);
        assertThat(fence(three.put(1, KEY, "a"))).isGreaterThan(deleted);
    }

    @Test
    void aNodeThatWasDownLearnsOfTheRestoreAndRestartsKeepIt() {
        three.machine(2).crash();
        three.pass(Duration.ofSeconds(10));
        restore(three);
        three.pass(Duration.ofSeconds(1));
        three.cluster().machines().forEach(Machine::crash);
        three.cluster().bootAll();
        three.untilReady();
        assertThat(fence(three.put(2, KEY, "a"))).isGreaterThan(OLD_CLUSTER);
    }

    @Test
    void aLaterRestoreExceedsAnEarlierOne() {
        restore(three);
        long last = IntStream.range(0, 100).mapToLong(_ -> fence(three.put(0, KEY, "a"))).max().orElseThrow();
        Scenario next = new Scenario(SimulationOptions.calm(8, 3));
        next.pass(Duration.ofMinutes(1));
        restore(next);
        assertThat(fence(next.put(0, KEY, "a"))).isGreaterThan(last);
    }

    private static void restore(Scenario scenario) {
        assertThat(scenario.join(scenario.machine(0).node().orElseThrow().announceRestore(TIMEOUT))).isTrue();
    }

    private static long fence(WriteOutcome outcome) {
        return ((Written) outcome).applied().fence().orElseThrow();
    }
}
