package io.kadmos.simulation.membership;

import static io.kadmos.simulation.scenarios.UpgradeScenarios.LONG_WHILE;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.VALUE;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.onOldCluster;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.restartAs;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.upgradeOldDisks;
import static io.kadmos.simulation.script.Facts.isReady;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.node.Readiness;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Releases.Release;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests what happens when a node meets a peer that is older than the previous version (protocol.md U4). */
final class VersionCheckTest {

    private static final int SPARE = 3;

    @Test
    void theReadinessNamesTheOldPeersAndBothWaysForward() {
        assertThat(onOldCluster(1, Release.OLD, script -> {
            upgradeOldDisks(script, 0);
            script.pass(Duration.ofMinutes(5));

            Readiness readiness = readiness(script, 0);
            assertThat(readiness.reason()).isEqualTo(Readiness.Reason.OLD_PEERS);
            assertThat(readiness.message()).contains("node-1 (simulated), node-2 (simulated)", "to 0.13.0 first",
                    "stop all nodes");
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void theUpgradedNodesServeAsSoonAsTheLastOldNodeIsUpgraded() {
        assertThat(onOldCluster(1, Release.OLD, script -> {
            script.put(0, "old");
            upgradeOldDisks(script, 0);
            upgradeOldDisks(script, 1);
            script.expect(isReady(0).not().and(isReady(1).not()));

            upgradeOldDisks(script, 2);
            assertThat(readiness(script, 0).message()).isEqualTo("serving");
            script.mustRead(0, "old");
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void theUpgradedNodesServeAfterTheLastOldNodeHasFailed() {
        assertThat(onOldCluster(1, Release.OLD, script -> {
            script.put(0, "old");
            upgradeOldDisks(script, 0, 1);
            script.crash(2);

            script.within(Duration.ofMinutes(3), isReady(0).and(isReady(1)));
            script.mustRead(0, "old");
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void anOldNodeNeitherJoinsNorStopsACluster() {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3).withSpares(1, 3), script -> {
            script.cluster().nodes().releases().choose(Release.OLD, SPARE);
            script.boot(SPARE);
            script.pass(LONG_WHILE);
            script.expect(isReady(SPARE).not());
            script.put(0, VALUE);
            assertThat(readiness(script, 0).isReady()).isTrue();
            assertThat(readiness(script, 0).message()).contains("too old", "node-3");

            restartAs(script, Release.PREVIOUS, SPARE);
            script.mustRead(SPARE, VALUE);
        })).isEqualTo(Ending.HELD);
    }

    private static Readiness readiness(ScriptedScenario script, int machine) {
        return script.reply(script.machine(machine).node().orElseThrow().readiness());
    }
}
