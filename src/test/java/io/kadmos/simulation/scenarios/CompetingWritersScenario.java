package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.areActive;
import static io.kadmos.simulation.script.Facts.hasWritten;

import java.time.Duration;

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
    private static final Duration UNTIL_ASKED = Duration.ofMillis(18);
    /** Long enough for the third replica to verify the disk of the restarted replica. */
    private static final Duration UNTIL_TRUSTED = Duration.ofMillis(600);

    private final ScriptedScenario script;
    private final int promiser;
    private final int second;
    private final int third;
    private final int first;

    /** The nearest three machines replicate the key; the first gateway is the fourth. */
    private CompetingWritersScenario(ScriptedScenario script) {
        this.script = script;
        promiser = script.nearest().get(0);
        second = script.nearest().get(1);
        third = script.nearest().get(2);
        first = script.nearest().get(3);
    }

    /** The promise is forgotten in a restart, in the second epoch. */
    public static Ending forgottenInARestart(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, 3), script -> {
            CompetingWritersScenario competitors = new CompetingWritersScenario(script);
            script.boot(3);
            script.within(Duration.ofSeconds(40), areActive(script.nearest().subList(0, 3), 2));
            Conditions isAbsent = new Conditions(null, new Tags.Any());
            competitors.write(isAbsent, () -> script.restart(competitors.promiser));
        });
    }

    private void write(Conditions condition, Runnable forget) {
        Partition thirdHearsNothing = script.cut((from, to) -> to == third && (from == first || from == second));
        script.slowNetwork(SLOW_DATAGRAMS);
        ScriptedScenario.Writing firstWriting = script.beginPut(first, "first", condition, ScriptedScenario.LONG);
        script.pass(UNTIL_ASKED);
        script.freeze(first);
        ScriptedScenario.Writing secondWriting = script.beginPut(second, "second", condition, ScriptedScenario.LONG);
        script.pass(UNTIL_ASKED);
        Partition secondIsUnheard = script.cut((from, to) -> from == second);
        script.within(Duration.ofSeconds(1), hasWritten(second, "second"));
        script.freeze(second);
        script.heal(thirdHearsNothing);
        script.fastNetwork();
        forget.run();
        script.pass(UNTIL_TRUSTED);
        script.wake(first);
        script.passUntil(firstWriting.isAnswered(), Duration.ofSeconds(1));
        script.heal(secondIsUnheard);
        script.wake(second);
        script.within(Duration.ofSeconds(20), firstWriting.isAnswered().and(secondWriting.isAnswered()));
        onlyOneMayBeApplied(firstWriting, secondWriting);
    }

    private void onlyOneMayBeApplied(ScriptedScenario.Writing firstWriting, ScriptedScenario.Writing secondWriting) {
        boolean isFirst = firstWriting.isAcknowledged().isTrueIn(script);
        boolean isSecond = secondWriting.isAcknowledged().isTrueIn(script);
        String read = script.read(third);
        if (isFirst && (isSecond || read.equals("second"))) {
            script.contradict("both writes were applied, of which one had to fail; there is " + read);
        }
    }
}
