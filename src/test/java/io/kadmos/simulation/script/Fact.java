package io.kadmos.simulation.script;

import java.util.function.Predicate;

/** A condition that may hold in a {@link ScriptedScenario}, with a sentence that describes it. */
public record Fact(String sentence, Predicate<ScriptedScenario> holds) {

    public boolean isTrueIn(ScriptedScenario script) {
        return holds.test(script);
    }

    /** The conjunction of both conditions. */
    public Fact and(Fact other) {
        return new Fact(sentence + " and " + other.sentence, holds.and(other.holds));
    }

    /** The negation of this condition. */
    public Fact not() {
        return new Fact("not: " + sentence, holds.negate());
    }

    @Override
    public String toString() {
        return sentence;
    }
}
