package io.kadmos.simulation.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.node.Readiness;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Scenario;

/** Tests a node that starts with the wrong cluster secret next to a running cluster (protocol.md W1). */
@Tag("long")
class WrongSecretTest {

    /** The time limit is far below the interval at which the cluster contacts its seeds. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void theNewNodeNamesTheCauseAndTheClusterStaysReady(long seed) {
        Scenario three = new Scenario(SimulationOptions.calm(seed, 3).withSpares(1, 3));
        three.pass(Duration.ofSeconds(30));
        Machine fourth = three.machine(3);
        three.cluster().nodes().useSecret(fourth, "not the secret of the cluster");
        three.cluster().boot(fourth);
        three.pass(Duration.ofSeconds(2));
        three.cluster().machines().forEach(Machine::askReadiness);
        three.pass(Duration.ofMillis(10));
        assertThat(fourth.says(Readiness.Reason.AUTH_MISMATCH)).as("%s", fourth).isTrue();
        assertThat(three.cluster().machines().subList(0, 3)).allMatch(Machine::isReady);
    }
}
