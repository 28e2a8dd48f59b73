package io.kadmos.simulation.membership;

import static io.kadmos.simulation.scenarios.UpgradeScenarios.LONG_WHILE;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.VALUE;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.hasLargeValues;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.onOldCluster;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.restartAs;
import static io.kadmos.simulation.script.Facts.isReady;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.Feature;
import io.kadmos.dht.record.FeatureSet;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Releases;
import io.kadmos.simulation.cluster.Releases.Release;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests when features come on in new and upgraded clusters, and what happens to older nodes afterwards. */
@Tag("long")
final class FeatureGateTest {

    private static final int SPARE = 3;

    @Test
    void aNewClusterStoresItsFirstValueInTheNewFormat() {
        Scenario scenario = new Scenario(SimulationOptions.calm(1, 3).with(Topology.UNSET));
        scenario.put(0, "key", VALUE);

        assertThat(scenario.machine(0).disk().visible().keySet()).anyMatch(RowName::isBody);
        assertThat(scenario.cluster().present())
                .allMatch(machine -> machine.node().orElseThrow().isOn(Feature.LARGE_VALUES));
        scenario.until(() -> scenario.machine(0).node().orElseThrow().isOn(Feature.BALANCED_PLACEMENT));
    }

    @Test
    void oneOldInitialMemberMakesTheClusterAnUpgradedOne() {
        for (int old = 0; old < 3; old++) {
            Scenario scenario = Scenario.beforeBootstrap(SimulationOptions.calm(1, 3));
            scenario.cluster().nodes().releases().choose(Release.OLD, old);
            scenario.cluster().bootAll();
            scenario.untilReady();
            scenario.put((old + 1) % 3, "key", VALUE);

            assertThat(scenario.cluster().machines()).noneMatch(Releases::hasNewFormat);
        }
    }

    @Test
    void largeValuesStayOnWithoutTheSettingAndReachNewNodes() {
        assertThat(onOldCluster(1, script -> {
            optIn(script);
            restartAs(script, Release.NEW, 0, 1, 2);
            script.boot(SPARE);
            script.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(SPARE)));
            assertThat(script.machine(0).node().orElseThrow().isOn(Feature.BALANCED_PLACEMENT)).isFalse();
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void anOldNodeCannotJoinAfterTheOptIn() {
        assertThat(onOldCluster(1, script -> {
            optIn(script);
            script.cluster().nodes().releases().choose(Release.OLD, SPARE);
            script.boot(SPARE);
            script.pass(LONG_WHILE);
            script.expect(isReady(SPARE).not());
            assertThat(status(script, 0).nodes()).hasSize(3);

            restartAs(script, Release.NEW, SPARE);
            script.within(LONG_WHILE, hasLargeValues(SPARE));
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void anOldNodeThatWasReplacedWhilePartitionedServesNothingWhenItReturns() {
        assertThat(onOldCluster(1, script -> {
            script.put(0, VALUE);
            Partition away = script.isolate(2);
            script.boot(SPARE);
            script.pass(LONG_WHILE.multipliedBy(2));
            restartAs(script, Release.OPTED_IN, 0, 1, SPARE);
            script.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(1)).and(hasLargeValues(SPARE)));

            script.heal(away);
            script.pass(LONG_WHILE);
            assertThat(script.read(2)).isNotIn(VALUE, "nothing");
            script.within(LONG_WHILE, isReady(2).not());
            script.mustRead(0, VALUE);
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void theStatusNamesTheNodesThatKeepAFeatureOff() {
        assertThat(onOldCluster(1, script -> {
            restartAs(script, Release.OPTED_IN, 0);
            restartAs(script, Release.NEW, 1);
            script.pass(LONG_WHILE);

            assertThat(status(script, 0).features()).hasSameSizeAs(FeatureSet.ALL.list())
                    .contains(new NodeStatus.FeatureState(Feature.LARGE_VALUES, false, List.of("node-1", "node-2")));
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void slotPrefixesStayOffIfOneInitialMemberLackedThem() {
        for (int old : List.of(0, 1, 2)) {
            assertThat(ScriptedScenario.runFromBootstrap(SimulationOptions.calm(1, 3), script -> {
                script.cluster().nodes().releases().choose(Release.WITHOUT_SLOT_PREFIXES, old);
                script.bootAll();
                script.untilReady();
                optIn(script);
                script.pass(LONG_WHILE);

                assertThat(status(script, 0).features())
                        .contains(new NodeStatus.FeatureState(Feature.SLOT_PREFIXES, false, List.of()));
            })).isEqualTo(Ending.HELD);
        }
    }

    @Test
    void onlyANodeWithSlotPrefixesJoinsANewCluster() {
        assertThat(ScriptedScenario.run(SimulationOptions.calm(1, 3).withSpares(1, 3), script -> {
            script.cluster().nodes().releases().choose(Release.WITHOUT_SLOT_PREFIXES, SPARE);
            script.boot(SPARE);
            script.pass(LONG_WHILE);
            script.expect(isReady(SPARE).not());

            restartAs(script, Release.NEW, SPARE);

            assertThat(script.machine(SPARE).node().orElseThrow().isOn(Feature.SLOT_PREFIXES)).isTrue();
        })).isEqualTo(Ending.HELD);
    }

    private static void optIn(ScriptedScenario script) {
        restartAs(script, Release.OPTED_IN, 0, 1, 2);
        script.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(1)).and(hasLargeValues(2)));
    }

    private static NodeStatus status(ScriptedScenario script, int machine) {
        var status = script.machine(machine).node().orElseThrow().status();
        script.within(LONG_WHILE, new Fact("the status is known", _ -> status.isDone()));
        return status.join();
    }
}
