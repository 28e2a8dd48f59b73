package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.isServing;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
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
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.lease(script.nearest().getLast(), "held", HOURS);
            script.machine(script.nearest().getFirst()).clock().step(Duration.ofHours(3));
            script.pass(SWEPT);
            script.mustRead(script.nearest().getLast(), "held");
        });
    }

    /**
     * A write fails its condition because the value has expired. The clocks of the other nodes are behind, and they
     * must not return that value afterwards.
     */
    public static Ending conditionOnAnExpiredValue(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.machine(0).clock().step(Duration.ofMillis(400));
            script.lease(1, "held", Duration.ofSeconds(1));
            script.pass(Duration.ofMillis(700));
            Conditions exists = new Conditions(new Tags.Any(), null);
            WriteOutcome outcome = script.reply(script.beginPut(0, "next", exists, Scenario.TIMEOUT).outcome());
            script.expect(new Fact("the value has expired", _ -> outcome instanceof PreconditionFailed));
            script.mayOnlyRead(1, "nothing");
        });
    }

    /** A node whose clock is three hours behind receives a write with a TTL of one minute. */
    public static Ending leasedByAWrongClock(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.machine(0).clock().step(Duration.ofHours(-3));
            script.pass(SOON);
            if (script.tryLease(0, "held", Duration.ofMinutes(1))) {
                script.mustRead(1, "held");
            }
        });
    }

    /** A renewal is delayed, and is applied after a later one that another node has confirmed. */
    public static Ending delayedRenewal(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.lease(1, "held", SECONDS);
            Partition away = script.isolate(0);
            var delayed = renew(script, 0, SECONDS);
            script.pass(Duration.ofSeconds(2));
            WriteOutcome confirmed = script.reply(renew(script, 1, SECONDS));
            Instant expiry = script.wallTime(1).plus(SECONDS);
            script.heal(away);
            script.expect(new Fact("both renewals succeed",
                    _ -> confirmed instanceof Written && script.reply(delayed) instanceof Written));
            script.pass(Duration.between(script.wallTime(1), expiry).minusMillis(500));
            mustNotTake(script, 1);

            script.reply(renew(script, 1, Duration.ofMillis(1)));
            script.pass(Duration.ofMillis(10));
            script.mustRead(1, "nothing");
        });
    }

    private static CompletableFuture<WriteOutcome> renew(ScriptedScenario script, int through, Duration timeToLive) {
        Mutation touch = new Mutation(OpId.once(script.datagrams()), Conditions.NONE, new Mutation.Effect.Update(
                present -> new Mutation.Next.Value(Objects.requireNonNull(present)), timeToLive));
        return script.machine(through).node().orElseThrow().write(Key.of(script.key()), touch, Call.within(SOON));
    }

    /** All clocks of a cluster are set three hours ahead at the same moment. */
    public static Ending allClocksStep(long seed) {
        return clocksStep(SimulationOptions.calm(seed, 3), List.of(0, 1, 2), Duration.ofHours(3));
    }

    /** Clocks step while their nodes run; leases expire on time both before and after the step. */
    static Ending clocksStep(SimulationOptions options, List<Integer> stepping, Duration by) {
        int machines = options.machines();
        return ScriptedScenario.run(options, script -> {
            script.lease(machines - 1, "held", HOURS);
            stepping.forEach(machine -> script.machine(machine).clock().step(by));
            all(machines).forEach(machine -> mustNotTake(script, machine));
            script.pass(SWEPT);
            all(machines).forEach(machine -> mustNotTake(script, machine));
            all(machines).forEach(machine -> script.mustRead(machine, "held"));
            endsInTime(script, machines);
        });
    }

    /** A node starts with a wrong clock, and receives requests for the key as soon as it is serving. */
    static Ending startsWithAWrongClock(int machines, Duration by) {
        return ScriptedScenario.run(SimulationOptions.calm(1, machines), script -> {
            script.lease(machines - 1, "held", HOURS);
            script.crash(0);
            script.machine(0).clock().step(by);
            script.boot(0);
            script.within(SOON, isServing(0));
            mustNotTake(script, 0);
            script.pass(SWEPT);
            all(machines).forEach(machine -> mustNotTake(script, machine));
            all(machines).forEach(machine -> script.mustRead(machine, "held"));
            endsInTime(script, machines);
        });
    }

    /** Two of five nodes start with the same wrong time, and reach each other before they reach the other nodes. */
    static Ending twoStartWithOneWrongTime(Duration by) {
        return ScriptedScenario.run(SimulationOptions.calm(1, 5), script -> {
            script.lease(4, "held", HOURS);
            script.crash(0, 1);
            script.machine(0).clock().step(by);
            script.machine(1).clock().step(by);
            Partition partition = script.cut((from, to) -> from < 2 != to < 2);
            script.boot(0, 1);
            script.pass(Duration.ofSeconds(5));
            script.heal(partition);
            mustNotTake(script, 0);
            mustNotTake(script, 1);
            script.pass(SWEPT);
            all(5).forEach(machine -> script.mustRead(machine, "held"));
            endsInTime(script, 5);
        });
    }

    /** Asserts that a lease of a few seconds exists at first and then expires, through every node. */
    private static void endsInTime(ScriptedScenario script, int machines) {
        script.lease(machines - 1, "short", SECONDS);
        script.pass(SECONDS.dividedBy(2));
        all(machines).forEach(machine -> script.mustRead(machine, "short"));
        script.pass(SWEPT);
        all(machines).forEach(machine -> script.mustRead(machine, "nothing"));
    }

    /** Asserts that no read, listing or create-only write expires or hides a lease that has hours left. */
    private static void mustNotTake(ScriptedScenario script, int through) {
        script.mayOnlyRead(through, "held");
        mustNotHide(script, through);
        ScriptedScenario.Writing thief = script.beginPut(through, "stolen", new Conditions(null, new Tags.Any()), SOON);
        if (script.reply(thief.outcome()) instanceof Written) {
            script.contradict("node-" + through + " lets a client take a lease that another one holds");
        }
    }

    /** An export lists the keys of each slot, and reads them as clients do. */
    private static void mustNotHide(ScriptedScenario script, int through) {
        Node node = script.machine(through).node().orElseThrow();
        Key key = Key.of(script.key());
        script.mayOnlyRespond(node.get(key, Consistency.LOCAL, Call.within(Scenario.TIMEOUT)), "held");
        KeyRanges range = new KeyRanges(List.of(KeyRange.of(script.key(), "")));
        if (script.reply(node.list(range, 1, Call.within(Scenario.TIMEOUT))) instanceof RangePage page
                && page.entries().isEmpty()) {
            script.contradict("node-" + through + " does not list a lease that a client holds");
        }
        if (script.reply(node.list(script.slot(), null, Call.within(Scenario.TIMEOUT))) instanceof KeyPage page
                && !page.keys().contains(key)) {
            script.contradict("node-" + through + " would not export a lease that a client holds");
        }
    }

    private static IntStream all(int machines) {
        return IntStream.range(0, machines);
    }
}
