package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.isServing;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios of values with a TTL, and of clocks that would expire them too early or never. */
public final class LeaseScenarios {

    private static final Duration HOURS = Duration.ofHours(2);
    private static final Duration SECONDS = Duration.ofSeconds(20);
    /** After this time, each member of a slot has had its turn to sweep, and each node has learned the cluster time. */
    private static final Duration SWEPT = Duration.ofSeconds(100);
    private static final Duration SOON = Duration.ofSeconds(30);

    private LeaseScenarios() {}

    /** One of three clocks steps by three hours, and no client sends a request to its node. */
    public static Ending sweptByAWrongClock(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.lease(story.nearest().getLast(), "held", HOURS);
            story.machine(story.nearest().getFirst()).clock().step(Duration.ofHours(3));
            story.pass(SWEPT);
            story.mustRead(story.nearest().getLast(), "held");
        });
    }

    /** A node whose clock is three hours behind receives a write with a TTL of one minute. */
    public static Ending leasedByAWrongClock(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            story.machine(0).clock().step(Duration.ofHours(-3));
            story.pass(SOON);
            if (story.tryLease(0, "held", Duration.ofMinutes(1))) {
                story.mustRead(1, "held");
            }
        });
    }

    /** All clocks of a cluster are set three hours ahead at the same moment. */
    public static Ending allClocksStep(long seed) {
        return clocksStep(SimulationOptions.calm(seed, 3), List.of(0, 1, 2), Duration.ofHours(3));
    }

    /** Clocks step while their nodes run; leases expire on time both before and after the step. */
    static Ending clocksStep(SimulationOptions options, List<Integer> stepping, Duration by) {
        int machines = options.machines();
        return ScriptedScenario.run(options, story -> {
            story.lease(machines - 1, "held", HOURS);
            stepping.forEach(machine -> story.machine(machine).clock().step(by));
            all(machines).forEach(machine -> mustNotTake(story, machine));
            story.pass(SWEPT);
            all(machines).forEach(machine -> mustNotTake(story, machine));
            all(machines).forEach(machine -> story.mustRead(machine, "held"));
            endsInTime(story, machines);
        });
    }

    /** A node starts with a wrong clock, and receives requests for the key as soon as it is serving. */
    static Ending startsWithAWrongClock(int machines, Duration by) {
        return ScriptedScenario.run(SimulationOptions.calm(1, machines), story -> {
            story.lease(machines - 1, "held", HOURS);
            story.crash(0);
            story.machine(0).clock().step(by);
            story.boot(0);
            story.within(SOON, isServing(0));
            mustNotTake(story, 0);
            story.pass(SWEPT);
            all(machines).forEach(machine -> mustNotTake(story, machine));
            all(machines).forEach(machine -> story.mustRead(machine, "held"));
            endsInTime(story, machines);
        });
    }

    /** Two of five nodes start with the same wrong time, and reach each other before they reach the other nodes. */
    static Ending twoStartWithOneWrongTime(Duration by) {
        return ScriptedScenario.run(SimulationOptions.calm(1, 5), story -> {
            story.lease(4, "held", HOURS);
            story.crash(0, 1);
            story.machine(0).clock().step(by);
            story.machine(1).clock().step(by);
            Partition partition = story.cut((from, to) -> from < 2 != to < 2);
            story.boot(0, 1);
            story.pass(Duration.ofSeconds(5));
            story.heal(partition);
            mustNotTake(story, 0);
            mustNotTake(story, 1);
            story.pass(SWEPT);
            all(5).forEach(machine -> story.mustRead(machine, "held"));
            endsInTime(story, 5);
        });
    }

    /** Asserts that a lease of a few seconds exists at first and then expires, through every node. */
    private static void endsInTime(ScriptedScenario story, int machines) {
        story.lease(machines - 1, "short", SECONDS);
        story.pass(SECONDS.dividedBy(2));
        all(machines).forEach(machine -> story.mustRead(machine, "short"));
        story.pass(SWEPT);
        all(machines).forEach(machine -> story.mustRead(machine, "nothing"));
    }

    /** Asserts that no read, listing or create-only write expires or hides a lease that has hours left. */
    private static void mustNotTake(ScriptedScenario story, int through) {
        story.mayOnlyRead(through, "held");
        mustNotHide(story, through);
        ScriptedScenario.Writing thief = story.beginPut(through, "stolen", new Conditions(null, new Tags.Any()), SOON);
        if (story.reply(thief.outcome()) instanceof Written) {
            story.contradict("node-" + through + " lets a client take a lease that another one holds");
        }
    }

    /** An export lists the keys of each slot, and reads them as clients do. */
    private static void mustNotHide(ScriptedScenario story, int through) {
        Node node = story.machine(through).node().orElseThrow();
        Key key = Key.of(story.key());
        story.mayOnlyAnswer(node.get(key, Consistency.LOCAL, Call.within(Scenario.TIMEOUT)), "held");
        KeyRanges range = new KeyRanges(List.of(KeyRange.of(story.key(), "")));
        if (story.reply(node.list(range, 1, Call.within(Scenario.TIMEOUT))) instanceof RangePage page
                && page.entries().isEmpty()) {
            story.contradict("node-" + through + " does not list a lease that a client holds");
        }
        if (story.reply(node.list(story.slot(), null, Call.within(Scenario.TIMEOUT))) instanceof KeyPage page
                && !page.keys().contains(key)) {
            story.contradict("node-" + through + " would not export a lease that a client holds");
        }
    }

    private static IntStream all(int machines) {
        return IntStream.range(0, machines);
    }
}
