package io.kadmos.simulation.mutants;

import static org.assertj.core.api.Assumptions.assumeThat;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.simulation.SeedRuns;
import io.kadmos.simulation.script.Ending;

/**
 * A long search for seeds that catch each mutant; no build runs it automatically. {@code ./mvnw test -Dtest=MutantHunt
 * -Dsimulation.mutants=100000} starts at a seed derived from the clock. {@code -Dsimulation.mutant=PROMISE_IGNORED}
 * searches for one mutant only, and {@code -Dsimulation.shape=ORDINARY} uses a different shape than the mutant's own.
 */
@Timeout(value = 7, unit = TimeUnit.DAYS)
class MutantHunt {

    private static final long DEFAULT_SEEDS = 10_000;

    @ParameterizedTest
    @EnumSource(Mutant.class)
    void endsWithASeedForEachMutant(Mutant mutant) throws Throwable {
        String chosen = System.getProperty("simulation.mutant", mutant.name());
        assumeThat(mutant.name()).isEqualTo(chosen);
        long seeds = Long.getLong("simulation.mutants", DEFAULT_SEEDS);
        Shape shape = Shape.valueOf(System.getProperty("simulation.shape", mutant.shape().name()));
        first(mutant, System.nanoTime() >>> 10, seeds, shape);
    }

    /** The first seed that catches a mutant. */
    static long first(Mutant mutant, long first, long atMost, Shape shape) throws Throwable {
        SeedRuns.silenceNodes();
        MethodHandle run = endings(mutant);
        for (long seed = first; seed < first + atMost; seed++) {
            Ending ending = Ending.parse((String) run.invokeExact(seed, shape.name()));
            if (ending.isContradiction()) {
                System.out.println(mutant + " is caught by seed " + seed + ", the " + (seed - first + 1) + ". tried: "
                        + ending.what().lines().findFirst().orElseThrow());
                return seed;
            }
        }
        throw new AssertionError(mutant + " is not caught by " + atMost + " seeds from " + first);
    }

    private static MethodHandle endings(Mutant mutant) throws ReflectiveOperationException {
        Class<?> mutated = new MutantLoader(mutant).loadClass(MutantRun.class.getName());
        return MethodHandles.publicLookup().findStatic(mutated, "ending",
                MethodType.methodType(String.class, long.class, String.class));
    }
}
