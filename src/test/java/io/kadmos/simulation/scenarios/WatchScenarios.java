package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.List;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.clients.RecordingSubscriber;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.ScriptedScenario;
import io.kadmos.simulation.script.ScriptedScenario.Writing;

/** Scripted scenarios in which clients watch keys while the nodes that could report a change forget it. */
public final class WatchScenarios {

    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration SLOW = Duration.ofMillis(400);
    private static final Duration LONG = Duration.ofSeconds(30);

    private WatchScenarios() {}

    /**
     * A gateway is paused between the two phases of a write, while a client subscribes through another gateway and
     * disconnects. When the client reconnects, it must receive the write.
     */
    public static Ending acceptedLate(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), story -> {
            RecordingSubscriber first = new RecordingSubscriber();
            WatchHandle following = follow(story, 0, WatchHandle.NOW, first);
            story.slowNetwork(SLOW);
            Writing writing = story.beginPut(1, "late");
            story.pass(SLOW.dividedBy(10)); // PREPARE is in flight
            story.freeze(1);
            story.fastNetwork();
            story.pass(Duration.ofSeconds(15));
            long position = following.position();
            following.end();
            story.expect(new Fact("the write is not accepted yet", _ -> first.value(Key.of(story.key())) == null));
            story.wake(1);
            story.within(LONG, writing.isAcknowledged());
            RecordingSubscriber second = new RecordingSubscriber();
            follow(story, 2, position, second);
            story.pass(Duration.ofSeconds(5));
            if (second.value(Key.of(story.key())) == null) {
                story.contradict("the follower was not told of a write that was acknowledged behind its position");
            }
        });
    }

    /**
     * Only one member accepts a write, reports it to a gateway whose client watches the key, and is partitioned. The
     * other members choose a different value, so the first write never took effect.
     */
    public static Ending toldByOneMember(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 5), story -> {
            int alone = story.nearest().get(2);
            int through = story.nearest().get(3);
            RecordingSubscriber follower = new RecordingSubscriber();
            follow(story, story.nearest().getLast(), WatchHandle.NOW, follower);
            story.slowNetwork(SLOW.dividedBy(10));
            story.beginPut(through, "accepted by one");
            story.pass(Duration.ofMillis(1)); // PREPARE is in flight
            story.cut((from, to) -> from == through && to != alone);
            story.within(LONG, Facts.onlyHold(List.of(alone)));
            story.fastNetwork();
            story.pass(Duration.ofMillis(50));
            story.isolate(alone);
            story.crash(through);
            Version chosen = story.put(story.nearest().getFirst(), "chosen");
            story.pass(SHORT);
            if (!follower.versions().equals(List.of(chosen))) {
                story.contradict("the follower was told of " + follower.versions() + " where only " + chosen + " was");
            }
        });
    }

    private static WatchHandle follow(ScriptedScenario story, int through, long since, RecordingSubscriber follower) {
        WatchHandle following = story.machine(through).node().orElseThrow().follow(
                new WatchedKeys.Many(new KeyRanges(List.of(KeyRange.of("", "")))), since, follower);
        story.within(LONG, new Fact("the follower is live", _ -> follower.isLive()));
        return following;
    }

    /** A gateway is partitioned for a few seconds. Meanwhile, all members of a key accept a write and restart. */
    public static Ending forgottenByAllMembers(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 5), story -> {
            int through = story.nearest().getLast();
            RecordingSubscriber follower = new RecordingSubscriber();
            follow(story, through, WatchHandle.NOW, follower);
            Partition without = story.isolate(through);
            Version written = story.put(story.nearest().getFirst(), "new");
            for (int member : story.nearest().subList(0, 3)) {
                story.restart(member);
                story.pass(SHORT);
            }
            story.heal(without);
            story.pass(LONG);
            Found told = follower.value(Key.of(story.key()));
            if (told == null || !told.version().equals(written)) {
                story.contradict("the follower believes that the key has " + told);
            }
        });
    }
}
