package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Measures the capacity of simulated clusters. The load rises in steps, until the cluster falls behind twice at the
 * same rate. It starts low, because the first seconds also let the nodes measure their round trips.
 */
@Tag("long")
@Tag("search")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class CapacityTest {

    private static final double STEP = 1.08;
    private static final int RAMP_STEPS = 10;

    @ParameterizedTest
    @EnumSource
    void isWithinTwoStepsOfThePublishedCapacity(Capacity published) {
        LoadedCluster nodes = published.boot(1);
        for (int step = 1; step <= RAMP_STEPS; step++) {
            nodes.load().rate((double) published.firstRate * published.nodes * step / RAMP_STEPS);
            nodes.pass(2);
        }

        double sustained = 0;
        for (double rate = published.firstRate; sustainsInTwoAttempts(nodes, rate * published.nodes); rate *= STEP) {
            sustained = rate;
        }

        System.out.printf("%d nodes: %.0f requests per node and second%n", published.nodes, sustained);
        assertThat(sustained).isCloseTo(published.rate, withinPercentage(20));
    }

    private static boolean sustainsInTwoAttempts(LoadedCluster nodes, double rate) {
        return IntStream.range(0, 2).anyMatch(_ -> nodes.sustains(rate));
    }
}
