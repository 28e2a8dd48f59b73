package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.hasLeft;
import static io.kadmos.simulation.script.Facts.hasWritten;
import static io.kadmos.simulation.script.Facts.holds;
import static io.kadmos.simulation.script.Facts.isActive;
import static io.kadmos.simulation.script.Facts.isReady;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which a gateway retries a write after many other events, or reuses ballots and versions. */
public final class RetryScenarios {

    private static final Duration SLOW_SYNC = Duration.ofMillis(100);
    private static final Duration SLOW_DATAGRAMS = Duration.ofMillis(20);

    private RetryScenarios() {}

    /** A gateway gets no response to its write until the key has been deleted and its tombstone purged. */
    public static Ending lateRetry(long seed) {
        int replica = 0;
        int joiner = 1;
        int gateway = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 1).withSpares(2, 1),
                List.of(joiner, replica, gateway),
                script -> {
                    script.boot(gateway);
                    script.within(Duration.ofSeconds(60), isReady(gateway));
                    script.pass(Duration.ofSeconds(5));
                    script.slowDisk(replica, SLOW_SYNC);
                    script.slowNetwork(SLOW_DATAGRAMS);
                    ScriptedScenario.Writing writing = script.beginPut(gateway, "hello");
                    script.within(Duration.ofSeconds(5), hasWritten(replica));
                    script.cut((from, to) -> from == replica && to == gateway);
                    script.freeze(gateway);
                    script.pass(Duration.ofSeconds(1));
                    script.find(replica, "hello");
                    script.delete(replica);
                    script.boot(joiner);
                    script.within(Duration.ofSeconds(20), isActive(joiner, 2));
                    script.pass(ScriptedScenario.UNTIL_FORGOTTEN);
                    script.calm();
                    script.wake(gateway);
                    script.within(Duration.ofSeconds(20), writing.isAnswered());
                    script.mayOnlyRead(joiner, "nothing");
                });
    }

    /** A write that the replica has accepted, and the partition that keeps the response from the gateway. */
    private record Unheard(ScriptedScenario.Writing writing, Partition silence) {}

    private static Unheard beginUnheard(ScriptedScenario script, int gateway, int replica) {
        script.put(gateway, "old");
        script.slowDisk(replica, SLOW_SYNC);
        script.slowNetwork(SLOW_DATAGRAMS);
        ScriptedScenario.Writing writing = script.beginPut(gateway, "hello");
        script.within(Duration.ofSeconds(5), hasWritten(replica, "hello"));
        Partition silence = script.cut((from, to) -> from == replica && to == gateway);
        script.goodDisk(replica);
        script.within(Duration.ofSeconds(1), holds(replica, "hello"));
        return new Unheard(writing, silence);
    }

    /** A gateway gets no response to its write until later writes have pushed it out of the write history. */
    public static Ending retryBehindOthers(long seed) {
        int replica = 0;
        int gateway = 1;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(0, 1), List.of(replica, gateway),
                script -> {
                    Unheard write = beginUnheard(script, gateway, replica);
                    for (int i = 0; i <= WriteHistory.REMEMBERED; i++) {
                        script.put(replica, "later-" + i);
                    }
                    script.restart(replica);
                    script.heal(write.silence);
                    script.within(Duration.ofSeconds(20), write.writing.isAnswered());
                    script.mayOnlyRead(replica, "later-" + WriteHistory.REMEMBERED);
                });
    }

    /**
     * A gateway learns late that its write succeeded. Meanwhile a second write has followed, and the gateway receives a
     * third write that is conditional on the second.
     */
    public static Ending seenBeforeItCame(long seed) {
        int replica = 0;
        int gateway = 1;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(0, 1), List.of(replica, gateway),
                script -> {
                    Unheard first = beginUnheard(script, gateway, replica);
                    Conditions ifSecond = new Conditions(new Tags.OneOf(Set.of(script.put(replica, "second"))), null);
                    ScriptedScenario.Writing third = script.beginPut(gateway, "third", ifSecond,
                            Duration.ofSeconds(30));
                    script.pass(Duration.ofMillis(10));
                    script.heal(first.silence);
                    script.within(Duration.ofSeconds(20), first.writing.isAnswered());
                    script.within(Duration.ofSeconds(20), third.isAnswered());
                    if (!third.isAcknowledged().isTrueIn(script)) {
                        script.contradict(third.write() + " ends as " + third.outcome().getNow(null));
                    }
                });
    }

    /** The other members report full disks in their promises, so the gateway withdraws its early ACCEPT. */
    public static Ending earlyOnAFullDisk(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.slowNetwork(SLOW_DATAGRAMS);
            script.pass(Duration.ofSeconds(10));
            script.put(0, "old");
            script.machine(1).disk().full(true);
            script.machine(2).disk().full(true);
            if (!(script.reply(script.beginPut(0, "new").outcome()) instanceof NotApplied)) {
                throw new DidNotHappenError("the write is refused");
            }
            script.pass(Duration.ofSeconds(1));
            script.crash(0);
            script.mayOnlyRead(1, "old");
        });
    }

    /** One member holds a record that was never chosen, and is the far member of the next write. */
    public static Ending newerAtTheFarMember(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.slowNetwork(SLOW_DATAGRAMS);
            script.pass(Duration.ofSeconds(10));
            script.put(0, "old");
            Partition silence = script.cut((from, to) -> to == 0 || (from == 0 && to == 2));
            script.reply(script.beginPut(0, "unchosen", Conditions.NONE, SLOW_DATAGRAMS.multipliedBy(2)).outcome());
            script.heal(silence);
            script.pass(Duration.ofMillis(500));
            script.put(2, "new");
            script.pass(Duration.ofSeconds(1));
            script.mayOnlyRead(0, "new");
        });
    }

    /**
     * The slot is sealed between the promises for a new key and its ACCEPT. The gateway cannot always resolve such a
     * write, and its client then repeats it with the same idempotency key (protocol.md R12).
     */
    public static Ending createdAcrossEpochs(long seed, int retries) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 4), script -> {
            List<CompletableFuture<WriteOutcome>> writes = new ArrayList<>();
            script.slowNetwork(SLOW_DATAGRAMS);
            script.drain(3);
            while (!hasLeft(3).isTrueIn(script) && writes.size() < 4_000) {
                writes.add(create(script, writes.size(), retries));
                script.pass(Duration.ofMillis(5));
            }
            script.expect(hasLeft(3));
            List<WriteOutcome> failed = writes.stream().map(script::reply)
                    .filter(outcome -> !(outcome instanceof Written written && written.applied().created())).toList();
            if (!failed.isEmpty()) {
                script.contradict(failed.size() + " of " + writes.size() + " writes end like " + failed.getFirst());
            }
        });
    }

    private static CompletableFuture<WriteOutcome> create(ScriptedScenario script, int number, int retries) {
        Mutation put = new Mutation(new OpId(1, number), Conditions.NONE,
                new Mutation.Effect.Put(Scenario.body("value"), null));
        return script.machine(number % 3).node().orElseThrow().write(Key.of("new-" + number), put,
                Call.within(Duration.ofSeconds(10)))
                .thenCompose(outcome -> retries > 0 && outcome instanceof OutcomeUnknown unknown
                        && unknown.cause() == OutcomeUnknown.Cause.RECONFIGURED
                                ? create(script, number, retries - 1)
                                : CompletableFuture.completedFuture(outcome));
    }

    /** A node restarts with its clock set to the exact time of an earlier write. */
    public static Ending clockSetBack(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 1), script -> {
            Instant moment = script.wallTime(0);
            script.put(0, "one");
            script.restart(0);
            script.pass(Duration.ofSeconds(1));
            script.machine(0).clock().step(Duration.between(script.wallTime(0), moment));
            ScriptedScenario.Writing writing = script.beginPut(0, "two");
            script.within(ScriptedScenario.LONG, writing.isAcknowledged());
            script.mayOnlyRead(0, "two");
        });
    }
}
