package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.simulation.load.OpenLoad.Popularity;

/** A key that every client reads must not limit a cluster to the capacity of its replicas (protocol.md R32). */
@Tag("long")
final class PopularKeyTest {

    @Test
    void thirtyNodesKeepFourFifthsOfTheirCapacityWhenAQuarterOfTheReadsGoToOneKey() {
        LoadedCluster nodes = Capacity.OF_30.boot(1);
        nodes.load().chooseKeys(Popularity.ONE_KEY);
        double rate = 0.8 * Capacity.OF_30.total();
        nodes.rampTo(rate);
        long began = nodes.now();
        nodes.pass(6 + LoadedCluster.DEADLINE_SECONDS);

        assertThat(nodes.endedSince(began)).matches(OpenLoad.Tally::isHealthy, "99% succeed within their deadline");
    }
}
