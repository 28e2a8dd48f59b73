package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.isReady;
import static io.kadmos.simulation.script.Facts.isSettled;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Feature;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Releases;
import io.kadmos.simulation.cluster.Releases.Release;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.Scenario;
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
                script -> {
                    script.cluster().nodes().releases().choose(Release.OLD, 0, 1, 2);
                    script.bootAll();
                    script.untilReady();
                    tale.accept(script);
                });
    }

    /** Two members opt in. The third runs the old version, and later is down while the others restart. */
    public static Ending oneMemberBehind(long seed) {
        return onOldCluster(seed, script -> {
            restartAs(script, Release.OPTED_IN, 0, 1);
            keepsOldFormat(script, "a member runs the old version");
            script.crash(2);
            script.restart(0);
            script.restart(1);
            keepsOldFormat(script, "a member has not been heard from");

            restartAs(script, Release.OPTED_IN, 2);
            script.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(1)).and(hasLargeValues(2)));
            script.mustRead(2, VALUE);
        });
    }

    /** All members are upgraded without the opt-in. Then a disk is replaced, and a node is added. */
    public static Ending newDisksAfterTheUpgrade(long seed) {
        return onOldCluster(seed, script -> {
            restartAs(script, Release.NEW, 0, 1, 2);
            script.loseDisk(1);
            script.boot(1);
            keepsOldFormat(script, "a disk was replaced");
            script.within(LONG_WHILE, isSettled());
            script.boot(MACHINES);
            keepsOldFormat(script, "a node was added");
        });
    }

    /** A write is retried through every gateway after each step of an upgrade with all opt-ins. */
    public static Ending retriedAcrossTheOptIn(long seed) {
        return onOldCluster(seed, script -> {
            for (int write = 0; write <= WriteHistory.REMEMBERED; write++) {
                putKeyed(script, 0, write);
            }
            retryFirstWrite(script);
            restartAs(script, Release.OPTED_IN, 0, 1, 2);
            script.within(LONG_WHILE, hasLargeValues(0).and(hasLargeValues(1)).and(hasLargeValues(2)));
            retryFirstWrite(script);
            restartAs(script, Release.OPTED_IN, 1);
            retryFirstWrite(script);
        });
    }

    private static void retryFirstWrite(ScriptedScenario script) {
        for (int gateway = 0; gateway < MACHINES; gateway++) {
            putKeyed(script, gateway, 0);
            script.mustRead(gateway, "write-" + WriteHistory.REMEMBERED);
        }
    }

    private static void putKeyed(ScriptedScenario script, int gateway, int write) {
        Mutation put = new Mutation(new OpId(1, write), Conditions.NONE,
                new Mutation.Effect.Put(Scenario.body("write-" + write), null));
        WriteOutcome outcome = script.reply(script.machine(gateway).node().orElseThrow().write(Key.of(script.key()),
                put, Call.within(LONG_WHILE)));
        script.expect(new Fact("write " + write + " is acknowledged", _ -> outcome instanceof Written));
    }

    public static void restartAs(ScriptedScenario script, Release release, int... machines) {
        script.cluster().nodes().releases().choose(release, machines);
        for (int machine : machines) {
            script.crash(machine);
            script.boot(machine);
            script.passUntil(isReady(machine), LONG_WHILE);
        }
    }

    public static Fact hasLargeValues(int machine) {
        return new Fact("node-" + machine + " has large values on",
                script -> script.machine(machine).node().filter(node -> node.isOn(Feature.LARGE_VALUES)).isPresent());
    }

    private static void keepsOldFormat(ScriptedScenario script, String situation) {
        script.pass(LONG_WHILE);
        if (script.cluster().machines().stream().anyMatch(Releases::hasNewFormat)) {
            script.contradict("a disk format has changed when " + situation);
        }
        script.put(0, VALUE);
    }
}
