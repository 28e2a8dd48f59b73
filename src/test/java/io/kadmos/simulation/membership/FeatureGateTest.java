package io.kadmos.simulation.membership;

import static io.kadmos.simulation.scenarios.UpgradeScenarios.LONG_WHILE;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.VALUE;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.hasLargeValues;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.onOldCluster;
import static io.kadmos.simulation.scenarios.UpgradeScenarios.restartAs;
import static io.kadmos.simulation.script.Facts.isReady;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
            Scenario scenario = Scenario.beforeForming(SimulationOptions.calm(1, 3));
            scenario.cluster().nodes().releases().choose(Release.OLD, old);
            scenario.cluster().bootAll();
            scenario.untilReady();
            scenario.put((old + 1) % 3, "key", VALUE);

            assertThat(scenario.cluster().machines()).noneMatch(Releases::hasNewFormat);
        }
    }

    @Test
    void largeValuesStayOnWithoutTheSettingAndReachNewNodes() {
        assertThat(onOldCluster(1, story -> {
            optIn(story);
            restartAs(story, Release.NEW, 0, 1, 2);
            story.boot(SPARE);
            story.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(SPARE)));
            assertThat(story.machine(0).node().orElseThrow().isOn(Feature.BALANCED_PLACEMENT)).isFalse();
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void anOldNodeCannotJoinAfterTheOptIn() {
        assertThat(onOldCluster(1, story -> {
            optIn(story);
            story.cluster().nodes().releases().choose(Release.OLD, SPARE);
            story.boot(SPARE);
            story.pass(LONG_WHILE);
            story.expect(isReady(SPARE).not());
            assertThat(status(story, 0).nodes()).hasSize(3);

            restartAs(story, Release.NEW, SPARE);
            story.within(LONG_WHILE, hasLargeValues(SPARE));
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void anOldNodeThatWasReplacedWhilePartitionedServesNothingWhenItReturns() {
        assertThat(onOldCluster(1, story -> {
            story.put(0, VALUE);
            Partition away = story.isolate(2);
            story.boot(SPARE);
            story.pass(LONG_WHILE.multipliedBy(2));
            restartAs(story, Release.OPTED_IN, 0, 1, SPARE);
            story.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(1)).and(hasLargeValues(SPARE)));

            story.heal(away);
            story.pass(LONG_WHILE);
            assertThat(story.read(2)).isNotIn(VALUE, "nothing");
            story.within(LONG_WHILE, isReady(2).not());
            story.mustRead(0, VALUE);
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void theStatusNamesTheNodesThatKeepAFeatureOff() {
        assertThat(onOldCluster(1, story -> {
            restartAs(story, Release.OPTED_IN, 0);
            restartAs(story, Release.NEW, 1);
            story.pass(LONG_WHILE);

            assertThat(status(story, 0).features()).hasSameSizeAs(FeatureSet.ALL.list())
                    .contains(new NodeStatus.FeatureState(Feature.LARGE_VALUES, false, List.of("node-1", "node-2")));
        })).isEqualTo(Ending.HELD);
    }

    private static void optIn(ScriptedScenario story) {
        restartAs(story, Release.OPTED_IN, 0, 1, 2);
        story.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(1)).and(hasLargeValues(2)));
    }

    private static NodeStatus status(ScriptedScenario story, int machine) {
        var status = story.machine(machine).node().orElseThrow().status();
        story.within(LONG_WHILE, new Fact("the status is known", _ -> status.isDone()));
        return status.join();
    }
}
