package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.script.Scenario;

/** The requests and the time that pages and batches take, near and between zones (protocol.md R38, R40). */
@Tag("long")
class ManyKeysTest {

    private static final Duration ROUND_TRIP = Duration.ofMillis(40);
    private static final String VALUE = "x".repeat(1 << 10);

    private final List<String> calls = new ArrayList<>();
    private Scenario scenario = Scenario.beforeBootstrap(SimulationOptions.calm(1, 1));

    @ParameterizedTest
    @CsvSource({"3, 2", "4, 3", "5, 4"})
    void aPageOmitsOneNodeAndStillCarriesAllValues(int nodes, int asked) {
        start(nodes, Duration.ZERO);
        fill(1_000);
        scenario.pass(Duration.ofSeconds(1));
        calls.clear();

        assertThat(page(1_000).keys()).hasSize(1_000).allMatch(found -> Scenario.body(VALUE).equals(found.body()));
        assertThat(Collections.frequency(calls, "list-keys")).isLessThanOrEqualTo(asked);
        assertThat(calls).doesNotContain("query");
    }

    @Test
    void aPageBetweenZonesAsksAllNodesAtOnce() {
        start(3, ROUND_TRIP);
        fill(10);
        scenario.pass(Duration.ofSeconds(1));
        calls.clear();

        assertThat(timeOf(() -> page(10))).isLessThan(ROUND_TRIP.multipliedBy(3).dividedBy(2));
        assertThat(Collections.frequency(calls, "list-keys")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aHungDiskDelaysOnlyTheFirstPage(int machine) {
        start(3, Duration.ZERO);
        fill(300);
        scenario.pass(Duration.ofSeconds(1));
        scenario.machine(machine).disk().rowCost(Duration.ofNanos(1)); // no scan is served from a cache
        scenario.machine(machine).disk().hang(true);

        assertThat(timeOf(() -> page(300))).isLessThan(Scenario.TIMEOUT.dividedBy(4));
        for (int i = 0; i < 20; i++) {
            scenario.pass(Duration.ofMillis(200));
            assertThat(timeOf(() -> assertThat(page(300).keys()).hasSize(300).allMatch(found -> found.body() != null)))
                    .isLessThan(Duration.ofMillis(100));
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "64, 1", "100, 2"})
    void aBatchBetweenZonesTakesOneRoundTripForEach64Keys(int keys, int roundTrips) {
        start(3, ROUND_TRIP);
        fill(1);

        assertThat(timeOf(() -> batch(0, keys, "v")))
                .isLessThan(ROUND_TRIP.multipliedBy(2L * roundTrips + 1).dividedBy(2));
    }

    @Test
    void aShortBatchFormsNoGroup() {
        start(3, Duration.ZERO);
        batch(0, 16, "v");

        assertThat(calls).contains("accept").doesNotContain("prepare-all");
    }

    private void start(int nodes, Duration roundTrip) {
        scenario = Scenario.beforeBootstrap(SimulationOptions.calm(1, nodes));
        if (roundTrip.isPositive()) {
            scenario.network().conditions(new NetworkConditions(Duration.ZERO, 0, 0, 0, 0));
            scenario.network().distance(roundTrip.dividedBy(2));
        }
        scenario.cluster().bootAll();
        scenario.untilReady();
        scenario.pass(Duration.ofSeconds(5));
        scenario.hurry();
        scenario.cluster().nodes().onEvent(event -> {
            if (event instanceof NodeEvent.CallEnded(var type, _, _)) {
                calls.add(type);
            }
        });
    }

    /** Writes a few keys at a time, so that they fit into the short queue of every simulated disk. */
    private void fill(int keys) {
        for (int from = 0; from < keys; from += 10) {
            batch(from, Math.min(keys, from + 10), VALUE);
        }
    }

    private void batch(int from, int to, String value) {
        List<CompletableFuture<WriteOutcome>> writes = IntStream.range(from, to)
                .mapToObj(i -> gateway().write(Key.of("key-" + i),
                        scenario.mutation(new Mutation.Effect.Put(Scenario.body(value), null)),
                        Call.within(Scenario.TIMEOUT).inBulk()))
                .toList();
        assertThat(writes).map(scenario::join).allMatch(Written.class::isInstance);
    }

    private RangePage page(int limit) {
        return (RangePage) scenario.join(gateway().list(new KeyRanges(List.of(KeyRange.of("key-", ""))), limit,
                ListingDetail.SMALL_VALUES, Call.within(Scenario.TIMEOUT)));
    }

    private Node gateway() {
        return scenario.machine(0).node().orElseThrow();
    }

    private Duration timeOf(Runnable step) {
        long beganNanos = scenario.world().scheduler().nowNanos();
        step.run();
        return Duration.ofNanos(scenario.world().scheduler().nowNanos() - beganNanos);
    }
}
