package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures the capacity of simulated clusters. The load rises in steps, until the cluster falls behind twice at the same
 * rate. It starts low, because the first steps also let the nodes measure their round trips.
 */
@Tag("long")
@Tag("search")
class CapacityTest {

    private static final double STEP = 1.15;

    @ParameterizedTest
    @CsvSource({"3, 8, 250", "10, 8, 150", "30, 10, 60", "100, 10, 50", "250, 10, 50"})
    void sustainsItsRatePerNode(int machines, int slotBits, double leastPerNode) {
        LoadedCluster nodes = LoadedCluster.settled(1, machines, slotBits);
        for (int quarters = 1; quarters < 4; quarters++) {
            nodes.load().rate(leastPerNode * machines * quarters / 4);
            nodes.pass(3);
        }

        double sustained = 0;
        for (double rate = leastPerNode; sustainsInTwoAttempts(nodes, rate * machines); rate *= STEP) {
            sustained = rate;
        }

        System.out.printf("%d nodes: %.0f requests per node and second%n", machines, sustained);
        assertThat(sustained).isGreaterThanOrEqualTo(leastPerNode);
    }

    private static boolean sustainsInTwoAttempts(LoadedCluster nodes, double rate) {
        return IntStream.range(0, 2).anyMatch(_ -> nodes.sustains(rate));
    }
}
