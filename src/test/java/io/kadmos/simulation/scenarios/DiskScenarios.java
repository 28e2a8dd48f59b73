package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.hasLeft;
import static io.kadmos.simulation.script.Facts.isServing;
import static io.kadmos.simulation.script.Facts.isSettled;
import static io.kadmos.simulation.script.Facts.mayRollBack;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which a member returns with a different disk, or with its own disk rolled back. */
public final class DiskScenarios {

    private static final int MACHINES = 3;
    private static final Duration MAX_MOVE = Duration.ofSeconds(60);

    private DiskScenarios() {}

    /** A member returns with an empty disk before another node has replaced it; its vote must not count. */
    public static Ending newDisk(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), script -> {
            Partition without = script.isolate(2);
            script.put(0, "hello");
            script.loseDisk(1);
            script.isolate(0);
            script.heal(without);
            script.boot(1);
            script.pass(Duration.ofSeconds(8));
            script.mayOnlyRead(2, "hello");
        });
    }

    /** A member has lost the separate value of a write that only one other member has. */
    public static Ending bodyLost(long seed) {
        return lostByOneOfTwo(seed, script -> script.machine(1).disk().lose(RowName::isBody));
    }

    /** A member has a corrupt row for a write that only one other member has. */
    public static Ending rowCorrupt(long seed) {
        return lostByOneOfTwo(seed, script -> script.corrupt(1));
    }

    private static Ending lostByOneOfTwo(long seed, Consumer<ScriptedScenario> loss) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), script -> {
            Partition without = script.isolate(2);
            script.put(0, UpgradeScenarios.VALUE);
            script.crash(1);
            loss.accept(script);
            script.isolate(0);
            script.heal(without);
            script.boot(1);
            script.pass(Duration.ofSeconds(8));
            script.mayOnlyRead(2, UpgradeScenarios.VALUE);
        });
    }

    /** A member's disk is rolled back to before a write that only one other member has. */
    public static Ending putBackToBeforeAWrite(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), script -> {
            script.put(0, "old");
            script.pass(Duration.ofSeconds(1));
            script.takeSnapshot(1);
            script.put(0, "another key", "later");
            script.within(Duration.ofSeconds(20), mayRollBack(1));
            Partition without = script.isolate(2);
            script.put(0, "new");
            script.rollBack(1);
            script.isolate(0);
            script.heal(without);
            script.boot(1);
            script.pass(Duration.ofSeconds(8));
            script.mayOnlyRead(2, "new");
        });
    }

    /**
     * The disk of a running node is copied, and the copy is started. A moment later a partition separates the original
     * from the copy. At most one client may create the key.
     */
    public static Ending copiedWhileItRuns(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), script -> {
            script.startCopy(0, 2);
            script.pass(Duration.ofMillis(500));
            script.cut((from, to) -> (from == 2) != (to == 2));
            script.pass(Duration.ofSeconds(10));
            Conditions absent = new Conditions(null, new Conditions.Tags.Any());
            ScriptedScenario.Writing one = script.beginPut(0, "one", absent, Duration.ofSeconds(5));
            ScriptedScenario.Writing other = script.beginPut(2, "other", absent, Duration.ofSeconds(5));
            script.reply(one.outcome());
            script.reply(other.outcome());
            if (one.isAcknowledged().and(other.isAcknowledged()).isTrueIn(script)) {
                script.contradict("two clients have created one key");
            }
            script.expect(one.isAcknowledged());
        });
    }

    /**
     * A node is partitioned, and a copy of its disk replaces it. When the node is reachable again, it must not serve
     * its clients from its stale data.
     */
    public static Ending replacedByACopyWhileCutOff(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), script -> {
            script.put(0, "old");
            script.pass(Duration.ofSeconds(5));
            Partition alone = script.isolate(0);
            Machine copy = script.startCopy(0, 2);
            script.within(Duration.ofSeconds(20), new Fact("the copy is ready", _ -> {
                copy.askReadiness();
                return copy.isReady();
            }));
            script.pass(Duration.ofSeconds(5));
            Partition withoutOne = script.isolate(1);
            script.put(2, "new");
            script.isolate(2);
            script.heal(alone);
            script.heal(withoutOne);
            script.mayOnlyRead(0, "new");
        });
    }

    /**
     * A disk is rolled back to a time when its node was the only member of every slot, because the other nodes had left
     * temporarily. At first, the node cannot reach the other nodes.
     */
    public static Ending putBackToWhenItWasAlone(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), script -> {
            script.put(0, "old");
            script.drain(1);
            script.within(MAX_MOVE, hasLeft(1));
            script.drain(2);
            script.within(MAX_MOVE, hasLeft(2));
            script.takeSnapshot(0);
            script.boot(1, 2);
            script.within(MAX_MOVE, isSettled());
            script.put(1, "new");
            script.rollBack(0);
            Partition alone = script.isolate(0);
            script.boot(0);
            script.within(Duration.ofMillis(500), isServing(0));
            CompletableFuture<ReadOutcome> reading = script.beginGet(0);
            script.pass(Duration.ofMillis(100));
            script.heal(alone);
            script.mayOnlyRespond(reading, "new");
        });
    }
}
