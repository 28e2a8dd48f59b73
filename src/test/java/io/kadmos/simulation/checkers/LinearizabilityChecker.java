package io.kadmos.simulation.checkers;

import java.util.List;

import io.kadmos.simulation.checkers.Attempt.Action;
import io.kadmos.simulation.checkers.Attempt.Outcome;

/**
 * Searches for an order of all attempts on one key in which each takes effect between its call and its end, as the
 * {@link RegisterModel} specifies. This is the algorithm of Wing and Gong (1993) with the memoization of Lowe (2017).
 * An attempt with an unknown outcome may take effect at any time after its call, or never.
 */
public final class LinearizabilityChecker {

    /** The maximum number of attempts on one key; with more, the search is too likely to exceed its budget. */
    public static final int MAX_ATTEMPTS = 300;

    private final ExpiryWindow window;

    /** Checks registers whose values never expire. */
    public LinearizabilityChecker() {
        this(ExpiryWindow.EXACT);
    }

    public LinearizabilityChecker(ExpiryWindow window) {
        this.window = window;
    }

    /** The result of the search. */
    public sealed interface Verdict {

        record Linearizable() implements Verdict {}

        record Violated(String why) implements Verdict {}

        /** The search took too many steps. This counts as a failure, because an aborted check proves nothing. */
        record TooHard(String why) implements Verdict {}
    }

    /** Checks the attempts on one key. */
    public Verdict check(List<Attempt> attempts) {
        return check(attempts, Traces.none());
    }

    /** Checks the attempts on one key, using the writes that were observed on the disks. */
    public Verdict check(List<Attempt> attempts, Traces traces) {
        List<Attempt> relevant = attempts.stream().filter(LinearizabilityChecker::matters)
                .filter(traces::mayHaveHappened).toList();
        if (relevant.size() > MAX_ATTEMPTS) {
            return new Verdict.TooHard(relevant.size() + " attempts on one key");
        }
        RegisterModel model = new RegisterModel(relevant, window, traces);
        return model.contradictions().isEmpty()
                ? new OrderSearch(model, relevant, traces).run()
                : new Verdict.Violated(model.contradictions().toString());
    }

    private static boolean matters(Attempt attempt) {
        boolean brokenOffRead = attempt.action() instanceof Action.Get && !attempt.isCertain();
        return !brokenOffRead && !(attempt.outcome() instanceof Outcome.NeverHappened);
    }
}
