package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.event.NodeEvent.CallEnd;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.TraceContext;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.script.Scenario;

/** Many readers of one gateway, whose replicas are 100 ms away (protocol.md R32). */
final class ConcurrentReadsTest {

    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final int ROUND_TRIPS = 20;
    private static final Key FLAG = Key.of("flag");

    private final Scenario scenario = distantNodes();
    private final Node gateway = scenario.machine(0).node().orElseThrow();
    private final Queries queries = new Queries();
    /** In round trips. */
    private final List<Double> latencies = new ArrayList<>();

    /** Counts the requests of all reads. A round sends two. */
    private static final class Queries implements RequestTrace, RequestTrace.TracedRpc {

        private int count;

        @Override
        public @Nullable TraceContext context() {
            return null;
        }

        @Override
        public TracedRpc asking(Contact to, String type) {
            count++;
            return this;
        }

        @Override
        public void ended(CallEnd end) {
            // Only the requests count.
        }
    }

    @Test
    void aGatewayReadsOverAHundredDifferentKeysPerRoundTrip() {
        readWithoutPause(128, reader -> Key.of("key-" + reader));
        assertThat(latencies.size() / ROUND_TRIPS).isGreaterThan(100);
    }

    @Test
    void aHundredReadersOfOneKeyNeedFewRoundsAndWaitLittle() {
        readWithoutPause(100, _ -> FLAG);
        assertThat(100.0 * queries.count / 2 / latencies.size()).isLessThan(15);
        assertThat(medianLatency()).isLessThan(1.2);
    }

    @Test
    void twoReadersOfOneKeyNeverWait() {
        readWithoutPause(2, _ -> FLAG);
        assertThat(latencies).isNotEmpty().allMatch(each -> each < 1.05);
    }

    @Test
    void aReadSeesTheWriteThatCompletedBeforeItAmongAHundredOtherReaders() {
        scenario.network().conditions(new NetworkConditions(Duration.ofMillis(20), 0, 0, 0, 0));
        IntStream.range(0, 100).forEach(_ -> readUntil(FLAG, Long.MAX_VALUE));
        for (int i = 0; i < 30; i++) {
            Written written = (Written) scenario.put(1 + i % 2, FLAG.text(), "v" + i);
            Read read = (Read) scenario.join(read(FLAG, Scenario.TIMEOUT));
            assertThat(read.value().orElseThrow().version()).isEqualTo(written.applied().version());
        }
        assertThat(queries.count / 2).as("the rounds, which the readers share").isLessThan(latencies.size() / 2);
    }

    @Test
    void aReaderWithAShortDeadlineFailsInTimeAndAlone() {
        List<CompletableFuture<ReadOutcome>> reads = Stream.of(2_000, 2_000, 50, 2_000, 50)
                .map(millis -> read(FLAG, Duration.ofMillis(millis))).toList();
        scenario.pass(Duration.ofMillis(51));
        assertThat(reads).map(CompletableFuture::isDone).containsExactly(false, false, true, false, true);
        assertThat(reads).map(read -> scenario.join(read) instanceof NotApplied)
                .containsExactly(false, false, true, false, true);
    }

    @Test
    void anExplainedReadKeepsItsOwnRoundBesideOtherReaders() {
        Stream.generate(() -> read(FLAG, Scenario.TIMEOUT)).limit(10).forEach(_ -> {});
        var explained = Stream.generate(() -> gateway.explain(FLAG, new Call(Scenario.TIMEOUT, queries))).limit(5)
                .toList();
        scenario.pass(ROUND_TRIP.multipliedBy(2));
        assertThat(explained).allMatch(CompletableFuture::isDone);
        assertThat(queries.count / 2).isGreaterThanOrEqualTo(3 + 5);
    }

    /** Each reader reserves the memory of its value, so one run must not hand out more than its permit covers. */
    @Test
    void oneRunServesNoMoreBytesThanTheLargestValueHas() {
        scenario.network().distance(Duration.ofMillis(1));
        assertThat(scenario.put(0, "large", "x".repeat(Body.MAX_VALUE_BYTES / 3))).isInstanceOf(Written.class);
        List<CompletableFuture<Long>> ends = Stream.generate(() -> read(Key.of("large"), Duration.ofSeconds(20))
                .thenApply(outcome -> outcome instanceof Read(var value) && value.isPresent() ? now() : null))
                .limit(12).toList();

        assertThat(ends.stream().map(scenario::join).collect(Collectors.groupingBy(end -> end, Collectors.counting())))
                .allSatisfy((_, readers) -> assertThat(readers).isLessThan(12 - 2)).hasSizeGreaterThan(2);
        assertThat(queries.count / 2).isGreaterThanOrEqualTo(2 + 10 / 3);
    }

    private static Scenario distantNodes() {
        Scenario scenario = Scenario.beforeBootstrap(SimulationOptions.calm(1, 3));
        scenario.network().conditions(new NetworkConditions(Duration.ZERO, 0, 0, 0, 0));
        scenario.network().distance(ROUND_TRIP.dividedBy(2));
        scenario.cluster().bootAll();
        scenario.untilReady();
        scenario.pass(Duration.ofSeconds(5));
        return scenario;
    }

    /** The readers start at different times, so that they do not arrive in one burst. */
    private void readWithoutPause(int readers, IntFunction<Key> keyOfReader) {
        long endNanos = now() + ROUND_TRIP.multipliedBy(ROUND_TRIPS).toNanos();
        for (int reader = 0; reader < readers; reader++) {
            Key key = keyOfReader.apply(reader);
            scenario.world().scheduler().after(ROUND_TRIP.toNanos() * reader / readers, () -> readUntil(key, endNanos));
        }
        scenario.pass(ROUND_TRIP.multipliedBy(ROUND_TRIPS));
    }

    private void readUntil(Key key, long endNanos) {
        long startNanos = now();
        var _ = read(key, Scenario.TIMEOUT).thenAccept(outcome -> {
            if (outcome instanceof Read && now() < endNanos) {
                latencies.add((double) (now() - startNanos) / ROUND_TRIP.toNanos());
                readUntil(key, endNanos);
            }
        });
    }

    private CompletableFuture<ReadOutcome> read(Key key, Duration timeout) {
        return gateway.get(key, Consistency.LINEARIZABLE, new Call(timeout, queries));
    }

    private double medianLatency() {
        return latencies.stream().sorted().skip(latencies.size() / 2).findFirst().orElseThrow();
    }

    private long now() {
        return scenario.world().scheduler().nowNanos();
    }
}
