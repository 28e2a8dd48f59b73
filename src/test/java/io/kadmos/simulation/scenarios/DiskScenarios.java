package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.hasLeft;
import static io.kadmos.simulation.script.Facts.isServing;
import static io.kadmos.simulation.script.Facts.isSettled;
import static io.kadmos.simulation.script.Facts.mayRollBack;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which a member returns with a different disk, or with its own disk rolled back. */
public final class DiskScenarios {

    private static final int MACHINES = 3;
    private static final Duration LONGEST_MOVE = Duration.ofSeconds(60);

    private DiskScenarios() {}

    /** A member returns with an empty disk before another node has replaced it; its vote must not count. */
    public static Ending newDisk(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), story -> {
            Partition without = story.isolate(2);
            story.put(0, "hello");
            story.loseDisk(1);
            story.isolate(0);
            story.heal(without);
            story.boot(1);
            story.pass(Duration.ofSeconds(8));
            story.mayOnlyRead(2, "hello");
        });
    }

    /** A member has lost the separate value of a write that only one other member has. */
    public static Ending bodyLost(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), story -> {
            Partition without = story.isolate(2);
            story.put(0, UpgradeScenarios.VALUE);
            story.crash(1);
            story.machine(1).disk().loseBodies();
            story.isolate(0);
            story.heal(without);
            story.boot(1);
            story.pass(Duration.ofSeconds(8));
            story.mayOnlyRead(2, UpgradeScenarios.VALUE);
        });
    }

    /** A member's disk is rolled back to before a write that only one other member has. */
    public static Ending putBackToBeforeAWrite(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), story -> {
            story.put(0, "old");
            story.pass(Duration.ofSeconds(1));
            story.takeSnapshot(1);
            story.put(0, "another key", "later");
            story.within(Duration.ofSeconds(20), mayRollBack(1));
            Partition without = story.isolate(2);
            story.put(0, "new");
            story.rollBack(1);
            story.isolate(0);
            story.heal(without);
            story.boot(1);
            story.pass(Duration.ofSeconds(8));
            story.mayOnlyRead(2, "new");
        });
    }

    /**
     * The disk of a running node is copied, and the copy is started. A moment later a partition separates the original
     * from the copy. At most one client may create the key.
     */
    public static Ending copiedWhileItRuns(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), story -> {
            story.startCopy(0, 2);
            story.pass(Duration.ofMillis(500));
            story.cut((from, to) -> (from == 2) != (to == 2));
            story.pass(Duration.ofSeconds(10));
            Conditions absent = new Conditions(null, new Conditions.Tags.Any());
            ScriptedScenario.Writing one = story.beginPut(0, "one", absent, Duration.ofSeconds(5));
            ScriptedScenario.Writing other = story.beginPut(2, "other", absent, Duration.ofSeconds(5));
            story.reply(one.outcome());
            story.reply(other.outcome());
            if (one.isAcknowledged().and(other.isAcknowledged()).isTrueIn(story)) {
                story.contradict("two clients have created one key");
            }
            story.expect(one.isAcknowledged());
        });
    }

    /**
     * A node is partitioned, and a copy of its disk replaces it. When the node is reachable again, it must not serve
     * its clients from its stale data.
     */
    public static Ending replacedByACopyWhileCutOff(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), story -> {
            story.put(0, "old");
            story.pass(Duration.ofSeconds(5));
            Partition alone = story.isolate(0);
            Machine copy = story.startCopy(0, 2);
            story.within(Duration.ofSeconds(20), new Fact("the copy is ready", _ -> {
                copy.askReadiness();
                return copy.isReady();
            }));
            story.pass(Duration.ofSeconds(5));
            Partition withoutOne = story.isolate(1);
            story.put(2, "new");
            story.isolate(2);
            story.heal(alone);
            story.heal(withoutOne);
            story.mayOnlyRead(0, "new");
        });
    }

    /**
     * A disk is rolled back to a time when its node was the only member of every slot, because the other nodes had left
     * temporarily. At first, the node cannot reach the other nodes.
     */
    public static Ending putBackToWhenItWasAlone(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES), story -> {
            story.put(0, "old");
            story.drain(1);
            story.within(LONGEST_MOVE, hasLeft(1));
            story.drain(2);
            story.within(LONGEST_MOVE, hasLeft(2));
            story.takeSnapshot(0);
            story.boot(1, 2);
            story.within(LONGEST_MOVE, isSettled());
            story.put(1, "new");
            story.rollBack(0);
            Partition alone = story.isolate(0);
            story.boot(0);
            story.within(Duration.ofMillis(500), isServing(0));
            CompletableFuture<ReadOutcome> reading = story.beginGet(0);
            story.pass(Duration.ofMillis(100));
            story.heal(alone);
            story.mayOnlyAnswer(reading, "new");
        });
    }
}
