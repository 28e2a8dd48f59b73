package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.hasWritten;
import static io.kadmos.simulation.script.Facts.holds;
import static io.kadmos.simulation.script.Facts.isActive;
import static io.kadmos.simulation.script.Facts.isReady;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which a gateway retries a write after many other events, or reuses ballots and versions. */
public final class RetryScenarios {

    private static final Duration SLOW_SYNC = Duration.ofMillis(100);
    private static final Duration SLOW_DATAGRAMS = Duration.ofMillis(20);

    private RetryScenarios() {}

    /** A gateway gets no response to its write until the key has been deleted and its tombstone purged. */
    public static Ending lateRetry(long seed) {
        int replica = 0;
        int newcomer = 1;
        int gateway = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 1).withSpares(2, 1),
                List.of(newcomer, replica, gateway),
                story -> {
                    story.boot(gateway);
                    story.within(Duration.ofSeconds(60), isReady(gateway));
                    story.pass(Duration.ofSeconds(5));
                    story.slowDisk(replica, SLOW_SYNC);
                    story.slowNetwork(SLOW_DATAGRAMS);
                    ScriptedScenario.Writing writing = story.beginPut(gateway, "hello");
                    story.within(Duration.ofSeconds(5), hasWritten(replica));
                    story.cut((from, to) -> from == replica && to == gateway);
                    story.freeze(gateway);
                    story.pass(Duration.ofSeconds(1));
                    story.find(replica, "hello");
                    story.delete(replica);
                    story.boot(newcomer);
                    story.within(Duration.ofSeconds(20), isActive(newcomer, 2));
                    story.pass(ScriptedScenario.UNTIL_FORGOTTEN);
                    story.calm();
                    story.wake(gateway);
                    story.within(Duration.ofSeconds(20), writing.isAnswered());
                    story.mayOnlyRead(newcomer, "nothing");
                });
    }

    /** A write that the replica has accepted, and the partition that keeps the response from the gateway. */
    private record Unheard(ScriptedScenario.Writing writing, Partition silence) {}

    private static Unheard beginUnheard(ScriptedScenario story, int gateway, int replica) {
        story.put(gateway, "old");
        story.slowDisk(replica, SLOW_SYNC);
        story.slowNetwork(SLOW_DATAGRAMS);
        ScriptedScenario.Writing writing = story.beginPut(gateway, "hello");
        story.within(Duration.ofSeconds(5), hasWritten(replica, "hello"));
        Partition silence = story.cut((from, to) -> from == replica && to == gateway);
        story.goodDisk(replica);
        story.within(Duration.ofSeconds(1), holds(replica, "hello"));
        return new Unheard(writing, silence);
    }

    /** A gateway gets no response to its write until later writes have pushed it out of the write history. */
    public static Ending retryBehindOthers(long seed) {
        int replica = 0;
        int gateway = 1;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(0, 1), List.of(replica, gateway),
                story -> {
                    Unheard write = beginUnheard(story, gateway, replica);
                    for (int i = 0; i <= WriteHistory.REMEMBERED; i++) {
                        story.put(replica, "later-" + i);
                    }
                    story.restart(replica);
                    story.heal(write.silence);
                    story.within(Duration.ofSeconds(20), write.writing.isAnswered());
                    story.mayOnlyRead(replica, "later-" + WriteHistory.REMEMBERED);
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
                story -> {
                    Unheard first = beginUnheard(story, gateway, replica);
                    Conditions ifSecond = new Conditions(new Tags.OneOf(Set.of(story.put(replica, "second"))), null);
                    ScriptedScenario.Writing third = story.beginPut(gateway, "third", ifSecond, Duration.ofSeconds(30));
                    story.pass(Duration.ofMillis(10));
                    story.heal(first.silence);
                    story.within(Duration.ofSeconds(20), first.writing.isAnswered());
                    story.within(Duration.ofSeconds(20), third.isAnswered());
                    if (!third.isAcknowledged().isTrueIn(story)) {
                        story.contradict(third.write() + " ends as " + third.outcome().getNow(null));
                    }
                });
    }

    /** A node restarts with its clock set to the exact time of an earlier write. */
    public static Ending clockSetBack(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 1), story -> {
            Instant moment = story.wallTime(0);
            story.put(0, "one");
            story.restart(0);
            story.pass(Duration.ofSeconds(1));
            story.machine(0).clock().step(Duration.between(story.wallTime(0), moment));
            ScriptedScenario.Writing writing = story.beginPut(0, "two");
            story.within(ScriptedScenario.LONG, writing.isAcknowledged());
            story.mayOnlyRead(0, "two");
        });
    }
}
