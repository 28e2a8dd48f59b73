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
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(0, "before");
            script.insider().ping(script.machine(1), HybridClock.at(script.wallTime(1).plus(later)));
            script.pass(Duration.ofSeconds(5));
            for (int node = 0; node < 3; node++) {
                mustPutNear(script, node, "through-" + node);
            }
            script.restart(1);
            script.within(SOON, isReady(1));
            mustPutNear(script, 1, "after");
            script.mustRead(2, "after");
        });
    }

    /** All clocks were years ahead and have been corrected; then nodes with empty disks join. */
    public static Ending clusterSetBack(long seed) {
        return ScriptedScenario.runFromBootstrap(SimulationOptions.calm(seed, 3).withSpares(2, 3), script -> {
            for (int node = 0; node < 3; node++) {
                script.machine(node).clock().step(YEARS);
            }
            script.bootAll();
            script.untilReady();
            script.put(0, "ahead");
            for (int node = 0; node < 3; node++) {
                script.machine(node).clock().step(YEARS.negated());
                script.restart(node);
            }
            script.boot(3, 4);
            script.within(SOON, isReady(3).and(isReady(4)));
            for (int node = 0; node < 5; node++) {
                script.mustPut(node, "right-" + node, SOON);
            }
            script.within(Duration.ofMinutes(5), isSettled());
            for (int node = 0; node < 5; node++) {
                script.mustPut(node, "settled-" + node, Duration.ofSeconds(2));
            }
            script.mustRead(3, "settled-4");
        });
    }

    /** A node restarts with a clock that is years ahead. */
    public static Ending nodeYearsAhead(long seed) {
        return nodeWithAnotherClock(seed, YEARS);
    }

    /** A node restarts with a wrong clock, and clients immediately write through it. */
    static Ending nodeWithAnotherClock(long seed, Duration ahead) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(1, "before");
            script.crash(1);
            script.machine(1).clock().step(ahead);
            script.boot(1);
            script.within(SOON, isServing(1));
            mustPutNear(script, 1, "at once");
            script.within(SOON, isReady(1).not());
            script.isolate(2);
            mustPutNear(script, 0, "through a right one");
            mustPutNear(script, 1, "through the wrong one");
            script.mustRead(0, "through the wrong one");
        });
    }

    /** The clock of a running node steps, and clients immediately write through that node. */
    static Ending clockStepsWhileRunning(long seed, Duration ahead) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(1, "before");
            script.machine(1).clock().step(ahead);
            mustPutNear(script, 1, "at once");
            script.within(SOON, isReady(1).not());
            script.restart(1);
            script.within(SOON, isServing(1));
            script.isolate(0);
            mustPutNear(script, 2, "through a right one");
            mustPutNear(script, 1, "through the wrong one");
            script.machine(1).clock().correct();
            script.calm();
            script.within(SOON, isReady(1));
            mustPutNear(script, 1, "set right");
        });
    }

    /**
     * A node starts while all wall clocks are years ahead, which the running nodes do not trust. Then the clocks are
     * corrected.
     */
    static Ending startWhileAllAreAhead(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(1, "before");
            script.crash(1);
            stepAll(script, YEARS);
            script.boot(1);
            script.within(SOON, isServing(1));
            mustPutNear(script, 1, "while they are ahead", YEARS);
            stepAll(script, YEARS.negated());
            script.within(SOON, isReady(1));
            script.isolate(2);
            mustPutNear(script, 0, "with the vote of the one that started");
            mustPutNear(script, 1, "through the one that started");
        });
    }

    /** A node whose clock is years ahead restarts repeatedly, and receives a write before it has a trusted clock. */
    static Ending startsAgainWhileYearsAhead(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(1, "before");
            script.slowNetwork(SLOW);
            script.machine(1).clock().step(YEARS);
            for (int start = 0; start < 5; start++) {
                script.restart(1);
                script.within(SOON, isServing(1));
                mustPutNear(script, 1, "start-" + start);
            }
            script.isolate(2);
            mustPutNear(script, 0, "with the vote of the one that started");
            mustPutNear(script, 1, "through the one that started");
        });
    }

    /** A node's promise ceiling is years ahead. The node reports clock skew until it gets a new disk. */
    static Ending promiseYearsAhead(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(1, "before");
            script.crash(1);
            script.machine(1).disk().put(new RowName(DurableRows.nameOfPromiseCeiling()),
                    DurableRows.writeNumber(HybridClock.at(script.wallTime(1).plus(YEARS))));
            script.boot(1);
            script.within(SOON, isServing(1));
            mustPutNear(script, 0, "without its vote");
            script.within(SOON, says(1, Reason.CLOCK_SKEW));
            script.loseDisk(1);
            script.boot(1);
            script.within(SOON, isReady(1));
            mustPutNear(script, 1, "through its successor");
        });
    }

    /** All nodes start with clocks that are years apart; then the clocks are corrected. */
    static Ending allClocksDiffer(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 4), script -> {
            script.put(0, "before");
            script.slowNetwork(SLOW);
            for (int node = 0; node < 4; node++) {
                script.crash(node);
                script.machine(node).clock().step(YEARS.multipliedBy(node));
            }
            script.bootAll();
            for (int node = 0; node < 4; node++) {
                script.within(SOON, isServing(node));
                script.mustPut(node, "apart-" + node, Duration.ofSeconds(10));
            }
            for (int node = 0; node < 4; node++) {
                script.machine(node).clock().correct();
            }
            for (int node = 0; node < 4; node++) {
                script.within(SOON, isReady(node));
            }
            for (int member : script.nearest().subList(0, 3)) {
                Partition partition = script.isolate(member);
                for (int node = 0; node < 4; node++) {
                    if (node != member) {
                        mustPutNear(script, node, "without-" + member);
                    }
                }
                script.heal(partition);
                script.within(SOON, isReady(member));
            }
        });
    }

    private static void stepAll(ScriptedScenario script, Duration by) {
        for (int node = 0; node < 3; node++) {
            script.machine(node).clock().step(by);
        }
    }

    private static void mustPutNear(ScriptedScenario script, int through, String value) {
        mustPutNear(script, through, value, Duration.ZERO);
    }

    /** Asserts a prompt write whose version has the time that the nodes trust while all wall clocks are ahead. */
    private static void mustPutNear(ScriptedScenario script, int through, String value, Duration ahead) {
        Version version = script.mustPut(through, value, Duration.ofSeconds(10));
        Instant now = script.wallTime(0).minus(ahead);
        if (Duration.between(now, version.time()).abs().compareTo(NEARLY) > 0) {
            script.contradict("a write through node-" + through + " is of " + version.time() + ", now it is " + now);
        }
    }
}
