package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.simulation.Simulation;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.faults.Fault;

/** Tests a cluster that the first version has bootstrapped, whose nodes restart while clients read and write. */
@Tag("long")
final class RollingUpgradeTest {

    private static final int SEEDS = 40;

    @Test
    void anOldClusterKeepsItsGuarantees() {
        assertThat(LongStream.range(0, SEEDS).mapToObj(RollingUpgradeTest::options)
                .map(options -> new Simulation(options).run()))
                .allSatisfy(report -> assertThat(report.findings()).as("%s", report.options()).isEmpty());
    }

    /** Machines stop and crash, come back, join and leave. */
    private static SimulationOptions options(long seed) {
        return new SimulationOptions(seed, 3, 1, 3, SimulationOptions.FEW_SLOTS,
                EnumSet.of(Fault.OLD_BOOTSTRAP, Fault.CRASHES, Fault.SHUTDOWNS, Fault.LOSS, Fault.SLOW_DATAGRAMS,
                        Fault.JOINS,
                        Fault.DRAINS),
                true, 4, 200, seed % 8 == 0, Duration.ofMillis(400), 1L << 20, false, Topology.NEAREST);
    }
}
