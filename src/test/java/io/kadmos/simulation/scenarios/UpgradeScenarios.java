package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.isReady;
import static io.kadmos.simulation.script.Facts.isSettled;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.record.Feature;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Releases;
import io.kadmos.simulation.cluster.Releases.Release;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which a cluster that an older version bootstrapped is upgraded (protocol.md U1 to U4). */
public final class UpgradeScenarios {

    /** Large enough to be stored apart from its row. */
    public static final String VALUE = "v".repeat(100);
    /** Longer than a member may be down before it counts as lost. */
    public static final Duration LONG_WHILE = SimulatedNodes.SLOTS.replaceAfter().plusSeconds(10);

    private static final int MACHINES = 3;

    private UpgradeScenarios() {}

    /** Runs a scenario on three ready machines with the old version, and one spare. */
    public static Ending onOldCluster(long seed, Consumer<ScriptedScenario> tale) {
        return ScriptedScenario.runFromBootstrap(
                SimulationOptions.calm(seed, MACHINES).withSpares(1, MACHINES).with(Topology.UNSET),
                story -> {
                    story.cluster().nodes().releases().choose(Release.OLD, 0, 1, 2);
                    story.bootAll();
                    story.untilReady();
                    tale.accept(story);
                });
    }

    /** Two members opt in. The third runs the old version, and later is down while the others restart. */
    public static Ending oneMemberBehind(long seed) {
        return onOldCluster(seed, story -> {
            restartAs(story, Release.OPTED_IN, 0, 1);
            keepsOldFormat(story, "a member runs the old version");
            story.crash(2);
            story.restart(0);
            story.restart(1);
            keepsOldFormat(story, "a member has not been heard from");

            restartAs(story, Release.OPTED_IN, 2);
            story.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(1)).and(hasLargeValues(2)));
            story.mustRead(2, VALUE);
        });
    }

    /** All members are upgraded without the opt-in. Then a disk is replaced, and a node is added. */
    public static Ending newDisksAfterTheUpgrade(long seed) {
        return onOldCluster(seed, story -> {
            restartAs(story, Release.NEW, 0, 1, 2);
            story.loseDisk(1);
            story.boot(1);
            keepsOldFormat(story, "a disk was replaced");
            story.within(LONG_WHILE, isSettled());
            story.boot(MACHINES);
            keepsOldFormat(story, "a node was added");
        });
    }

    public static void restartAs(ScriptedScenario story, Release release, int... machines) {
        story.cluster().nodes().releases().choose(release, machines);
        for (int machine : machines) {
            story.crash(machine);
            story.boot(machine);
            story.passUntil(isReady(machine), LONG_WHILE);
        }
    }

    public static Fact hasLargeValues(int machine) {
        return new Fact("node-" + machine + " has large values on",
                story -> story.machine(machine).node().filter(node -> node.isOn(Feature.LARGE_VALUES)).isPresent());
    }

    private static void keepsOldFormat(ScriptedScenario story, String situation) {
        story.pass(LONG_WHILE);
        if (story.cluster().machines().stream().anyMatch(Releases::hasNewFormat)) {
            story.contradict("a disk format has changed when " + situation);
        }
        story.put(0, VALUE);
    }
}
