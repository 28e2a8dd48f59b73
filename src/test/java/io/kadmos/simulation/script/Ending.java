package io.kadmos.simulation.script;

/**
 * The result of a {@link ScriptedScenario} or of a random run. It is passed between class loaders as text.
 *
 * @param what the violation, or the step that did not happen; empty if the protocol held
 */
public record Ending(Result result, String what) {

    /** The result of a scenario that completed without a violation. */
    public static final Ending HELD = new Ending(Result.HELD, "");

    private static final String SEPARATOR = ": ";

    /** The three possible results. */
    enum Result {
        /** Every step happened, and there was no violation. */
        HELD,
        /** A client observed an impossible result, or an invariant was violated. */
        CONTRADICTION,
        /** A step did not happen, or a check was aborted: the run proves nothing. */
        DID_NOT_HAPPEN
    }

    public static Ending contradiction(String what) {
        return new Ending(Result.CONTRADICTION, what);
    }

    public static Ending didNotHappen(String what) {
        return new Ending(Result.DID_NOT_HAPPEN, what);
    }

    /** Reads what {@link #toString} wrote. */
    public static Ending parse(String text) {
        String[] parts = text.split(SEPARATOR, 2);
        return new Ending(Result.valueOf(parts[0]), parts[1]);
    }

    public boolean isContradiction() {
        return result == Result.CONTRADICTION;
    }

    @Override
    public String toString() {
        return result + SEPARATOR + what;
    }
}
