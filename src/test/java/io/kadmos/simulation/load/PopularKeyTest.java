package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.simulation.load.OpenLoad.Popularity;

/**
 * A key that every client reads must not limit a cluster to the capacity of its replicas (protocol.md R32), and these
 * replicas must recover when they have fallen behind (protocol.md W9, R23).
 */
@Tag("long")
final class PopularKeyTest {

    private static final Capacity SIZE = Capacity.OF_30;
    private static final int RECOVERY_SECONDS = 15;
    /** Until then, gateways still learn configurations, which costs additional rounds. */
    private static final int IDLE_SECONDS = 20;

    @Test
    void thirtyNodesKeepFourFifthsOfTheirCapacityWithOnePopularKeyAndRecoverFromAStall() {
        stall(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    @Tag("extended")
    void recoversFromAStallWithOtherSeeds(long seed) {
        stall(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("extended")
    void zipfianKeysRecoverFromABurst(long seed) {
        LoadedCluster nodes = boot(seed, Popularity.ZIPFIAN);
        nodes.load().rate(130 * SIZE.nodes);
        nodes.pass(2);
        nodes.load().rate(70 * SIZE.nodes);

        assertRecovery(nodes, "a burst, seed " + seed);
    }

    private static void stall(long seed) {
        LoadedCluster nodes = boot(seed, Popularity.ONE_KEY);
        nodes.rampTo(0.8 * SIZE.total(), 2);
        long began = nodes.now();
        nodes.pass(6 + LoadedCluster.DEADLINE_SECONDS);
        assertThat(nodes.endedSince(began)).matches(nodes.load()::isHealthy, "99% succeed within their deadline");

        nodes.cluster().members(Key.of("key-0")).forEach(replica -> replica.freeze(Duration.ofSeconds(1)));
        nodes.pass(1);

        assertRecovery(nodes, "a stall, seed " + seed);
    }

    private static LoadedCluster boot(long seed, Popularity keys) {
        LoadedCluster nodes = SIZE.boot(seed);
        nodes.load().chooseKeys(keys);
        nodes.pass(IDLE_SECONDS);
        return nodes;
    }

    private static void assertRecovery(LoadedCluster nodes, String cause) {
        long began = nodes.now();
        OptionalInt seconds = nodes.secondsToRecover(RECOVERY_SECONDS);
        assertThat(seconds).as("recovery, with these requests per second: %s", LongStream.range(began, nodes.now())
                .mapToObj(second -> nodes.load().sentBetween(second, second + 1)).toList()).isPresent();
        System.out.printf("recovered %d s after %s%n", seconds.orElseThrow(), cause);
    }
}
