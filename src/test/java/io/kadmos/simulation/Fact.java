package io.kadmos.simulation;

import java.util.function.Predicate;

/** A condition that may hold in a {@link ScriptedScenario}, with a sentence that describes it. */
record Fact(String sentence, Predicate<ScriptedScenario> holds) {

    boolean isTrueIn(ScriptedScenario story) {
        return holds.test(story);
    }

    /** The conjunction of both conditions. */
    Fact and(Fact other) {
        return new Fact(sentence + " and " + other.sentence, holds.and(other.holds));
    }

    /** The negation of this condition. */
    Fact not() {
        return new Fact("not: " + sentence, holds.negate());
    }

    @Override
    public String toString() {
        return sentence;
    }
}
