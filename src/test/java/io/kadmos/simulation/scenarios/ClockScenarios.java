package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.isReady;
import static io.kadmos.simulation.script.Facts.isServing;
import static io.kadmos.simulation.script.Facts.isSettled;
import static io.kadmos.simulation.script.Facts.says;

import java.time.Duration;
import java.time.Instant;

import io.kadmos.dht.node.Readiness.Reason;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios with clocks that are wrong by years, and with a forged HLC timestamp. */
public final class ClockScenarios {

    static final Duration YEARS = Duration.ofDays(3_650);
    private static final Duration MILLENNIUM = Duration.ofDays(365_000);
    private static final Duration SOON = Duration.ofSeconds(30);
    /** A network latency at which a client request arrives before the first response from another node. */
    private static final Duration SLOW = Duration.ofMillis(200);
    /** How far the time of a version may be from the expected time; covers scenario steps and clock drift. */
    private static final Duration NEARLY = HybridClock.MAX_LEAD.plusMinutes(10);

    private ClockScenarios() {}

    /** A process with the cluster secret sends one message with a timestamp a thousand years in the future. */
    public static Ending readingFromTheFuture(long seed) {
        return readingFromTheFuture(seed, MILLENNIUM);
    }

    /** A process with the cluster secret sends one message with a timestamp that is ahead by {@code later}. */
    public static Ending readingFromTheFuture(long seed, Duration later) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.put(0, "before");
            story.insider().ping(story.machine(1), HybridClock.at(story.wallTime(1).plus(later)));
            story.pass(Duration.ofSeconds(5));
            for (int node = 0; node < 3; node++) {
                mustPutNear(story, node, "through-" + node);
            }
            story.restart(1);
            story.within(SOON, isReady(1));
            mustPutNear(story, 1, "after");
            story.mustRead(2, "after");
        });
    }

    /** All clocks were years ahead and have been corrected; then nodes with empty disks join. */
    public static Ending clusterSetBack(long seed) {
        return ScriptedScenario.runFromBootstrap(SimulationOptions.calm(seed, 3).withSpares(2, 3), story -> {
            for (int node = 0; node < 3; node++) {
                story.machine(node).clock().step(YEARS);
            }
            story.bootAll();
            story.untilReady();
            story.put(0, "ahead");
            for (int node = 0; node < 3; node++) {
                story.machine(node).clock().step(YEARS.negated());
                story.restart(node);
            }
            story.boot(3, 4);
            story.within(SOON, isReady(3).and(isReady(4)));
            for (int node = 0; node < 5; node++) {
                story.mustPut(node, "right-" + node, SOON);
            }
            story.within(Duration.ofMinutes(5), isSettled());
            for (int node = 0; node < 5; node++) {
                story.mustPut(node, "settled-" + node, Duration.ofSeconds(2));
            }
            story.mustRead(3, "settled-4");
        });
    }

    /** A node restarts with a clock that is years ahead. */
    public static Ending nodeYearsAhead(long seed) {
        return nodeWithAnotherClock(seed, YEARS);
    }

    /** A node restarts with a wrong clock, and clients immediately write through it. */
    static Ending nodeWithAnotherClock(long seed, Duration ahead) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.put(1, "before");
            story.crash(1);
            story.machine(1).clock().step(ahead);
            story.boot(1);
            story.within(SOON, isServing(1));
            mustPutNear(story, 1, "at once");
            story.within(SOON, isReady(1).not());
            story.isolate(2);
            mustPutNear(story, 0, "through a right one");
            mustPutNear(story, 1, "through the wrong one");
            story.mustRead(0, "through the wrong one");
        });
    }

    /** The clock of a running node steps, and clients immediately write through that node. */
    static Ending clockStepsWhileRunning(long seed, Duration ahead) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.put(1, "before");
            story.machine(1).clock().step(ahead);
            mustPutNear(story, 1, "at once");
            story.within(SOON, isReady(1).not());
            story.restart(1);
            story.within(SOON, isServing(1));
            story.isolate(0);
            mustPutNear(story, 2, "through a right one");
            mustPutNear(story, 1, "through the wrong one");
            story.machine(1).clock().correct();
            story.calm();
            story.within(SOON, isReady(1));
            mustPutNear(story, 1, "set right");
        });
    }

    /**
     * A node starts while all wall clocks are years ahead, which the running nodes do not trust. Then the clocks are
     * corrected.
     */
    static Ending startWhileAllAreAhead(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.put(1, "before");
            story.crash(1);
            stepAll(story, YEARS);
            story.boot(1);
            story.within(SOON, isServing(1));
            mustPutNear(story, 1, "while they are ahead", YEARS);
            stepAll(story, YEARS.negated());
            story.within(SOON, isReady(1));
            story.isolate(2);
            mustPutNear(story, 0, "with the vote of the one that started");
            mustPutNear(story, 1, "through the one that started");
        });
    }

    /** A node whose clock is years ahead restarts repeatedly, and receives a write before it has a trusted clock. */
    static Ending startsAgainWhileYearsAhead(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.put(1, "before");
            story.slowNetwork(SLOW);
            story.machine(1).clock().step(YEARS);
            for (int start = 0; start < 5; start++) {
                story.restart(1);
                story.within(SOON, isServing(1));
                mustPutNear(story, 1, "start-" + start);
            }
            story.isolate(2);
            mustPutNear(story, 0, "with the vote of the one that started");
            mustPutNear(story, 1, "through the one that started");
        });
    }

    /** A node's promise ceiling is years ahead. The node reports clock skew until it gets a new disk. */
    static Ending promiseYearsAhead(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.put(1, "before");
            story.crash(1);
            story.machine(1).disk().put(new RowName(DurableRows.nameOfPromiseCeiling()),
                    DurableRows.writeNumber(HybridClock.at(story.wallTime(1).plus(YEARS))));
            story.boot(1);
            story.within(SOON, isServing(1));
            mustPutNear(story, 0, "without its vote");
            story.within(SOON, says(1, Reason.CLOCK_SKEW));
            story.loseDisk(1);
            story.boot(1);
            story.within(SOON, isReady(1));
            mustPutNear(story, 1, "through its successor");
        });
    }

    /** All nodes start with clocks that are years apart; then the clocks are corrected. */
    static Ending allClocksDiffer(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 4), story -> {
            story.put(0, "before");
            story.slowNetwork(SLOW);
            for (int node = 0; node < 4; node++) {
                story.crash(node);
                story.machine(node).clock().step(YEARS.multipliedBy(node));
            }
            story.bootAll();
            for (int node = 0; node < 4; node++) {
                story.within(SOON, isServing(node));
                story.mustPut(node, "apart-" + node, Duration.ofSeconds(10));
            }
            for (int node = 0; node < 4; node++) {
                story.machine(node).clock().correct();
            }
            for (int node = 0; node < 4; node++) {
                story.within(SOON, isReady(node));
            }
            for (int member : story.nearest().subList(0, 3)) {
                Partition partition = story.isolate(member);
                for (int node = 0; node < 4; node++) {
                    if (node != member) {
                        mustPutNear(story, node, "without-" + member);
                    }
                }
                story.heal(partition);
                story.within(SOON, isReady(member));
            }
        });
    }

    private static void stepAll(ScriptedScenario story, Duration by) {
        for (int node = 0; node < 3; node++) {
            story.machine(node).clock().step(by);
        }
    }

    private static void mustPutNear(ScriptedScenario story, int through, String value) {
        mustPutNear(story, through, value, Duration.ZERO);
    }

    /** Asserts a prompt write whose version has the time that the nodes trust while all wall clocks are ahead. */
    private static void mustPutNear(ScriptedScenario story, int through, String value, Duration ahead) {
        Version version = story.mustPut(through, value, Duration.ofSeconds(10));
        Instant now = story.wallTime(0).minus(ahead);
        if (Duration.between(now, version.time()).abs().compareTo(NEARLY) > 0) {
            story.contradict("a write through node-" + through + " is of " + version.time() + ", now it is " + now);
        }
    }
}
