package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.simulation.load.OpenLoad.Popularity;

/**
 * Measures the capacity of simulated clusters. The load rises in steps, until the cluster falls behind twice at the
 * same rate.
 */
@Tag("long")
@Tag("search")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class CapacityTest {

    private static final double STEP = 1.08;

    @ParameterizedTest
    @EnumSource
    void isWithinTwoStepsOfThePublishedCapacity(Capacity published) {
        assertThat(capacity(published, Popularity.UNIFORM, published.firstRate)).isCloseTo(published.rate,
                withinPercentage(20));
    }

    /** The writes of the most popular keys limit this capacity. */
    @Test
    void thirtyNodesKeepOverAThirdOfTheirCapacityWithZipfianKeys() {
        assertThat(capacity(Capacity.OF_30, Popularity.ZIPFIAN, 50)).isGreaterThan(0.35 * Capacity.OF_30.rate);
    }

    private static double capacity(Capacity published, Popularity keys, double firstRate) {
        LoadedCluster nodes = published.boot(1);
        nodes.load().chooseKeys(keys);
        nodes.rampTo(firstRate * published.nodes);

        double sustained = 0;
        for (double rate = firstRate; sustainsInTwoAttempts(nodes, rate * published.nodes); rate *= STEP) {
            sustained = rate;
        }

        System.out.printf("%d nodes, %s: %.0f requests per node and second%n", published.nodes, keys, sustained);
        return sustained;
    }

    private static boolean sustainsInTwoAttempts(LoadedCluster nodes, double rate) {
        return IntStream.range(0, 2).anyMatch(_ -> nodes.sustains(rate));
    }
}
