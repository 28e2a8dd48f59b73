package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.areActive;
import static io.kadmos.simulation.script.Facts.hasWritten;

import java.time.Duration;
import java.util.Set;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.ScriptedScenario;

/**
 * A scripted scenario in which two gateways write one key concurrently, under conditions that only one of them can
 * meet, and the replica that promised to both forgets its promise in between. The first gateway is paused while its
 * promises are in flight. The proposals of the second are dropped until the first has resumed, and are then
 * retransmitted.
 */
public final class CompetingWritersScenario {

    private static final Duration SLOW_DATAGRAMS = Duration.ofMillis(40);
    /** No round trip is faster than this, and after this time a gateway has skipped a slow member. */
    private static final Duration QUESTION = Duration.ofMillis(18);
    /** Long enough for the third replica to verify the disk of the restarted replica. */
    private static final Duration UNTIL_BELIEVED = Duration.ofMillis(600);

    private final ScriptedScenario story;
    private final int promiser;
    private final int second;
    private final int third;
    private final int first;

    /** The nearest three machines replicate the key; the first gateway is the fourth. */
    private CompetingWritersScenario(ScriptedScenario story) {
        this.story = story;
        promiser = story.nearest().get(0);
        second = story.nearest().get(1);
        third = story.nearest().get(2);
        first = story.nearest().get(3);
    }

    /** The promise is forgotten in a restart, in the second epoch. */
    public static Ending forgottenInARestart(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, 3), story -> {
            CompetingWritersScenario rivals = new CompetingWritersScenario(story);
            story.boot(3);
            story.within(Duration.ofSeconds(40), areActive(story.nearest().subList(0, 3), 2));
            Conditions isAbsent = new Conditions(null, new Tags.Any());
            rivals.write(isAbsent, () -> story.restart(rivals.promiser));
        });
    }

    /** The promise is forgotten because the row is corrupted after its eviction from memory. */
    public static Ending forgottenWithADamagedRow(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 4).withSpares(0, 3).withTinyCache(), story -> {
            CompetingWritersScenario rivals = new CompetingWritersScenario(story);
            Version old = story.put(rivals.first, "old");
            story.pass(Duration.ofSeconds(1));
            Conditions isOld = new Conditions(new Tags.OneOf(Set.of(old)), null);
            rivals.write(isOld, () -> {
                story.damage(rivals.promiser);
                story.get(rivals.promiser, "a key that takes the place of the other in memory");
            });
        });
    }

    private void write(Conditions condition, Runnable forget) {
        Partition thirdHearsNothing = story.cut((from, to) -> to == third && (from == first || from == second));
        story.slowNetwork(SLOW_DATAGRAMS);
        ScriptedScenario.Writing firstWriting = story.beginPut(first, "first", condition, ScriptedScenario.LONG);
        story.pass(QUESTION);
        story.freeze(first);
        ScriptedScenario.Writing secondWriting = story.beginPut(second, "second", condition, ScriptedScenario.LONG);
        story.pass(QUESTION);
        Partition secondIsUnheard = story.cut((from, to) -> from == second);
        story.within(Duration.ofSeconds(1), hasWritten(second, "second"));
        story.freeze(second);
        story.heal(thirdHearsNothing);
        story.fastNetwork();
        forget.run();
        story.pass(UNTIL_BELIEVED);
        story.wake(first);
        story.passUntil(firstWriting.isAnswered(), Duration.ofSeconds(1));
        story.heal(secondIsUnheard);
        story.wake(second);
        story.within(Duration.ofSeconds(20), firstWriting.isAnswered().and(secondWriting.isAnswered()));
        onlyOneMayBeApplied(firstWriting, secondWriting);
    }

    private void onlyOneMayBeApplied(ScriptedScenario.Writing firstWriting, ScriptedScenario.Writing secondWriting) {
        boolean isFirst = firstWriting.isAcknowledged().isTrueIn(story);
        boolean isSecond = secondWriting.isAcknowledged().isTrueIn(story);
        String read = story.read(third);
        if (isFirst && (isSecond || read.equals("second"))) {
            story.contradict("both writes were applied, of which one had to fail; there is " + read);
        }
    }
}
