package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.ThinLink;
import io.kadmos.simulation.script.Scenario;

/** Bulk transfers to and from a node with a slow, lossy or long link (protocol.md W20). All times are simulated. */
@Tag("long")
class ThinLinkTest {

    private static final int FAR = 2;
    private static final int SMALL_BYTES = 8 << 10;
    private static final int LARGE_BYTES = 1 << 20;
    private static final int ETHERNET_BYTES = 1_472;
    private static final NetworkConditions IN_ORDER = new NetworkConditions(Duration.ofNanos(100), 0, 0, 0, 0);

    /** One page at a time would take longer than each limit. */
    @ParameterizedTest
    @CsvSource({"80, 4, 0, 1024, 40", "150, 100, 0.02, 512, 70", "50, 1000, 0, 2048, 14"})
    void aReplacementKeepsUpWithItsLinkWhileReadsSucceed(int oneWayMillis, int megabits, double loss, int keys,
            int maxSeconds) {
        Scenario scenario = filled(5, keys, SMALL_BYTES);
        replaceBehind(scenario, new ThinLink(Duration.ofMillis(oneWayMillis), megabits, loss));

        scenario.pass(Duration.ofSeconds(1));
        int seconds = 1;
        List<CompletableFuture<ReadOutcome>> reads = new ArrayList<>();
        for (; seconds <= maxSeconds && !scenario.cluster().isSettled(); seconds++) {
            reads.add(scenario.machine(FAR).node().orElseThrow().get(Key.of("key-" + seconds),
                    Consistency.LINEARIZABLE, Call.within(Scenario.TIMEOUT)));
            scenario.pass(Duration.ofSeconds(1));
        }

        assertThat(seconds).isLessThanOrEqualTo(maxSeconds);
        assertThat(reads).allSatisfy(read -> assertThat(scenario.join(read)).isInstanceOf(Read.class));
    }

    /** Each value takes longer than the timeout of a call, and a slot longer than a proposer waits in silence. */
    @Test
    void aReplacementCopiesValuesAndSlotsThatTakeLongerThanAnyTimeout() {
        Scenario scenario = filled(1, 8, LARGE_BYTES);
        replaceBehind(scenario, new ThinLink(Duration.ofMillis(20), 0.5, 0));

        scenario.pass(Duration.ofSeconds(200));

        assertThat(scenario.cluster().unsettled()).isEmpty();
    }

    @Test
    void repairCopiesValuesThatTakeLongerThanATimeout() {
        Scenario scenario = filled(4, 0, 0);
        Partition absence = scenario.isolate(FAR);
        fill(scenario, 4, LARGE_BYTES);
        scenario.pass(Duration.ofSeconds(5));
        scenario.network().thinLink(FAR, new ThinLink(Duration.ofMillis(20), 1, 0));
        scenario.network().heal(absence);

        scenario.pass(Duration.ofMinutes(2));

        assertThat(IntStream.range(0, 4))
                .allMatch(i -> scenario.cluster().durable(scenario.machine(FAR), Key.of("key-" + i)).isPresent());
    }

    @Test
    void anExportReadsValuesThatTakeLongerThanATimeout() {
        Scenario scenario = filled(4, 0, 0);
        Partition absence = scenario.isolate(FAR);
        fill(scenario, 4, LARGE_BYTES);
        scenario.pass(Duration.ofSeconds(3));
        scenario.network().thinLink(FAR, new ThinLink(Duration.ofMillis(20), 2, 0));
        scenario.network().heal(absence);
        scenario.pass(Duration.ofMillis(500));
        Call call = Call.within(Duration.ofSeconds(20));
        BackupSnapshot snapshot = scenario.join(scenario.machine(FAR).node().orElseThrow().snapshot(call))
                .orElseThrow();

        List<CompletableFuture<ReadOutcome>> reads = IntStream.range(0, 4)
                .mapToObj(i -> snapshot.get(Key.of("key-" + i), call)).toList();

        assertThat(reads).allSatisfy(read -> assertThat(scenario.join(read)).isInstanceOf(Read.class));
    }

    private static Scenario filled(int slotBits, int keys, int valueBytes) {
        Scenario scenario = new Scenario(SimulationOptions.calm(2, 3).withSlotBits(slotBits));
        fill(scenario, keys, valueBytes);
        return scenario;
    }

    private static void fill(Scenario scenario, int keys, int valueBytes) {
        scenario.hurry();
        for (int i = 0; i < keys; i++) {
            assertThat(scenario.put(0, "key-" + i, "x".repeat(valueBytes))).isInstanceOf(Written.class);
        }
    }

    private static void replaceBehind(Scenario scenario, ThinLink link) {
        scenario.machine(FAR).loseDisk(scenario.cluster().newDisk());
        scenario.network().conditions(IN_ORDER);
        scenario.network().pathBytes(ETHERNET_BYTES);
        scenario.network().thinLink(FAR, link);
        scenario.cluster().boot(scenario.machine(FAR));
        scenario.untilReady();
    }
}
