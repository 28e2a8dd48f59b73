package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures the capacity of simulated clusters. The load rises in steps from a rate that each size must
 * sustain, until the cluster falls behind.
 */
@Tag("long")
@Tag("search")
class CapacityTest {

    private static final double STEP = 1.1;

    @ParameterizedTest
    @CsvSource({"3, 8, 380", "10, 8, 240", "30, 10, 130", "100, 10, 92", "250, 10, 80"})
    void sustainsItsRatePerNode(int machines, int slotBits, double leastPerNode) {
        LoadedCluster nodes = LoadedCluster.settled(1, machines, slotBits);
        nodes.load().rate(leastPerNode * machines / 2); // so that the nodes measure their round trips
        nodes.pass(2);

        double sustained = 0;
        for (double rate = leastPerNode; nodes.sustains(rate * machines); rate *= STEP) {
            sustained = rate;
        }

        System.out.printf("%d nodes: %.0f requests per node and second%n", machines, sustained);
        assertThat(sustained).isGreaterThanOrEqualTo(leastPerNode);
    }
}
