package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.isReady;
import static io.kadmos.simulation.script.Facts.isSettled;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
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

/** Scripted scenarios in which a cluster that the first version has bootstrapped is upgraded (protocol.md U1 to U4). */
public final class UpgradeScenarios {

    /** Large enough to be stored apart from its row. */
    public static final String VALUE = "v".repeat(100);
    /** Longer than a member may be down before it counts as lost. */
    public static final Duration LONG_WHILE = SimulatedNodes.SLOTS.replaceAfter().plusSeconds(10);

    private static final int MACHINES = 3;

    private UpgradeScenarios() {}

    /** Runs a scenario on three ready machines with one release, and one spare. */
    public static Ending onOldCluster(long seed, Release release, Consumer<ScriptedScenario> tale) {
        return ScriptedScenario.runFromBootstrap(
                SimulationOptions.calm(seed, MACHINES).withSpares(1, MACHINES).with(Topology.UNSET),
                script -> {
                    script.cluster().nodes().releases().bootstrapWithFirstVersion();
                    script.cluster().nodes().releases().choose(release, 0, 1, 2);
                    script.bootAll();
                    script.untilReady();
                    tale.accept(script);
                });
    }

    /** One and then two of three members skip the previous version, while clients write. Then all stop. */
    public static Ending versionSkipped(long seed) {
        return onOldCluster(seed, Release.OLD, script -> {
            script.put(0, "old");
            upgradeOldDisks(script, 0);
            script.put(1, "beside one new node");
            keepOldFormat(script, 0);
            upgradeOldDisks(script, 1);
            keepOldFormat(script, 0, 1);

            upgradeOldDisks(script, 0, 1, 2);
            script.untilReady();
            script.mustRead(0, "beside one new node");
            script.put(0, VALUE);
        });
    }

    /** A write is retried through every gateway after each step of a rolling upgrade, and after a lost disk. */
    public static Ending retriedAcrossTheUpgrade(long seed) {
        return onOldCluster(seed, Release.PREVIOUS, script -> {
            for (int write = 0; write <= WriteHistory.REMEMBERED; write++) {
                putKeyed(script, 0, write);
            }
            for (int machine = 0; machine < MACHINES; machine++) {
                restartAs(script, Release.CURRENT, machine);
                retryFirstWrite(script);
            }
            script.loseDisk(1);
            script.boot(1);
            script.within(LONG_WHILE, isReady(1).and(isSettled()));
            retryFirstWrite(script);
        });
    }

    /** Stops old nodes, and starts this version on their disks. */
    public static void upgradeOldDisks(ScriptedScenario script, int... machines) {
        script.crash(machines);
        for (int machine : machines) {
            Releases.restoreOldFormat(script.machine(machine));
        }
        script.cluster().nodes().releases().choose(Release.CURRENT, machines);
        script.boot(machines);
        script.pass(Duration.ofSeconds(5));
    }

    private static void keepOldFormat(ScriptedScenario script, int... upgraded) {
        for (int machine : upgraded) {
            var _ = script.machine(machine).node().orElseThrow().write(Key.of("another key"),
                    put(WriteHistory.REMEMBERED + 1),
                    Call.within(Duration.ofSeconds(5)));
        }
        script.pass(LONG_WHILE);
        for (int machine : upgraded) {
            if (Releases.hasCurrentFormat(script.machine(machine))) {
                script.contradict("the old version can no longer open the disk of node-" + machine);
            }
        }
    }

    private static Mutation put(int write) {
        return new Mutation(new OpId(1, write), Conditions.NONE,
                new Mutation.Effect.Put(Scenario.body("write-" + write), null));
    }

    private static void retryFirstWrite(ScriptedScenario script) {
        for (int gateway = 0; gateway < MACHINES; gateway++) {
            putKeyed(script, gateway, 0);
            script.mustRead(gateway, "write-" + WriteHistory.REMEMBERED);
        }
    }

    private static void putKeyed(ScriptedScenario script, int gateway, int write) {
        WriteOutcome outcome = script.reply(script.machine(gateway).node().orElseThrow().write(Key.of(script.key()),
                put(write), Call.within(LONG_WHILE)));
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
}
