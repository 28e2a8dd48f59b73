package io.kadmos.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.script.Ending.Result;

/** Tests the three possible results of a scripted scenario. */
class ScriptedScenarioTest {

    private static final Fact NEVER = new Fact("never", _ -> false);

    @Test
    void holdsWhenEveryStepCameAboutAndEveryReadFoundWhatItMay() {
        assertThat(reported(script -> {
            script.put(0, "hello");
            script.mustRead(1, "hello");
            script.isolate(2);
            script.mayOnlyRead(2, "hello");
        })).isEqualTo(Ending.HELD);
    }

    @Test
    void didNotHappenWhenAStepDoesNotComeAbout() {
        Ending ending = reported(script -> {
            script.within(Duration.ofSeconds(1), NEVER);
            script.contradict("a later step counts");
        });
        assertThat(ending).isEqualTo(Ending.didNotHappen("within PT1S: never"));
    }

    @Test
    void didNotHappenWhenAWriteIsNotAcknowledged() {
        assertThat(reported(script -> {
            script.isolate(0);
            script.put(0, "hello");
        }).result()).isEqualTo(Result.DID_NOT_HAPPEN);
    }

    @Test
    void contradictsWhenAReadFindsSomethingElse() {
        assertThat(reported(script -> {
            script.put(0, "hello");
            script.mayOnlyRead(1, "nothing");
        }).result()).isEqualTo(Result.CONTRADICTION);
    }

    @Test
    void contradictsWhenAReadThatMustHaveAResponseHasNone() {
        assertThat(reported(script -> {
            script.put(0, "hello");
            script.isolate(2);
            script.mustRead(2, "hello");
        }).result()).isEqualTo(Result.CONTRADICTION);
    }

    @Test
    void contradictsWhenAnInvariantIsBrokenWhileAStepWaits() {
        Fact broken = new Fact("an invariant is broken", script -> {
            script.find(0, "nothing");
            script.contradict("a broken invariant");
            return false;
        });
        Ending ending = reported(script -> script.within(Duration.ofSeconds(1), broken));
        assertThat(ending.result()).isEqualTo(Result.CONTRADICTION);
        assertThat(ending.what()).endsWith("a broken invariant");
    }

    @Test
    void anEndingIsReadFromItsText() {
        Ending ending = Ending.contradiction("one: two\nthree");
        assertThat(Ending.parse(ending.toString())).isEqualTo(ending);
        assertThat(Ending.parse(Ending.HELD.toString())).isEqualTo(Ending.HELD);
    }

    private static Ending reported(Consumer<ScriptedScenario> tale) {
        return ScriptedScenario.run(SimulationOptions.calm(1, 3), tale);
    }
}
