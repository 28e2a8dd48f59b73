package io.kadmos.simulation.mutants;

/** The entry point into the classes of a {@link MutantLoader}. It returns a type that both class loaders share. */
public final class MutantRun {

    private MutantRun() {}

    /** The text of the {@code Ending} of a seed of a {@link Shape}. */
    public static String ending(long seed, String shape) {
        return Shape.valueOf(shape).ending(seed).toString();
    }
}
