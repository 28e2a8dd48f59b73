package io.kadmos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs whole clusters under every kind of fault, for many seeds. {@code -Dsimulation.seed=7} runs a single seed;
 * {@code -Dsimulation.seeds=10000} and {@code -Dsimulation.minutes=60} limit how many fresh seeds are tried.
 *
 * <p>
 * A build derives its fresh seeds from the source files that determine a run. Every change to those files is therefore
 * tested with different seeds, and the same sources give the same result wherever they are built. A longer search
 * starts at a random seed.
 */
@Tag("seeds")
@Isolated("it keeps every core busy by itself")
class SimulationTest {

    private static final long FIRST_SEEDS = 5;
    private static final long FIXED_SEEDS = 100;
    /** A build tries this many fresh seeds, however slow the machine is. */
    private static final long DEFAULT_SEEDS = 200;
    private static final long DEFAULT_MINUTES = Duration.ofDays(7).toMinutes();
    /** The stage "searches" continues with the seeds after those. */
    private static final long LONG_SEEDS = 3_800;
    private static final Duration LONG_BUDGET = Duration.ofMinutes(4);
    private static final List<Path> SOURCES = List.of(Path.of("src/main/java/io/kadmos/dht"),
            Path.of("src/test/java/io/kadmos/simulation"));

    @Test
    @Tag("long")
    void everySeedThatEverFailedPasses() throws IOException {
        check("seeds that failed before", new SeedRuns(Simulation::run).of(chosenOr(failedBefore())));
    }

    @Test
    void fixedSeedsPass() {
        checkFixed(1, FIRST_SEEDS);
    }

    @Test
    @Tag("long")
    void moreFixedSeedsPass() {
        checkFixed(FIRST_SEEDS + 1, FIXED_SEEDS);
    }

    @Test
    @Tag("long")
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void freshSeedsPass() throws IOException {
        boolean isBuild = Long.getLong("simulation.minutes") == null;
        long first = Long.getLong("simulation.seed", isBuild ? seedOfSources() : System.nanoTime() >>> 10);
        long atMost = isChosen() ? 1 : Long.getLong("simulation.seeds", isBuild ? DEFAULT_SEEDS : Long.MAX_VALUE);
        Duration budget = Duration.ofMinutes(Long.getLong("simulation.minutes", DEFAULT_MINUTES));
        check("fresh seeds from " + first, new SeedRuns(Simulation::run).from(first, atMost, budget));
    }

    @Test
    @Tag("long")
    @Tag("search")
    void moreFreshSeedsPass() throws IOException {
        long first = seedOfSources() + DEFAULT_SEEDS;
        check("more fresh seeds from " + first,
                new SeedRuns(Simulation::run).from(first, isChosen() ? 0 : LONG_SEEDS, LONG_BUDGET));
    }

    private static long seedOfSources() throws IOException {
        CRC32 sum = new CRC32();
        for (Path directory : SOURCES) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    sum.update(Files.readAllBytes(file));
                }
            }
        }
        return sum.getValue();
    }

    private static void checkFixed(long first, long last) {
        check("fixed seeds from " + first,
                new SeedRuns(Simulation::run).of(chosenOr(LongStream.rangeClosed(first, last).boxed().toList())));
    }

    private static void check(String what, SeedRuns runs) {
        System.out.println(what + ": " + runs);
        assertThat(runs.failures()).isEmpty();
    }

    private static boolean isChosen() {
        return Long.getLong("simulation.seed") != null;
    }

    /** An explicitly chosen seed runs only once, in the test of fresh seeds. */
    private static List<Long> chosenOr(List<Long> seeds) {
        return isChosen() ? List.of() : seeds;
    }

    private static List<Long> failedBefore() throws IOException {
        try (InputStream in = SimulationTest.class.getResourceAsStream("/seeds.txt")) {
            assertThat(in).as("seeds.txt").isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> Long.valueOf(line.split("\\s", 2)[0])).toList();
        }
    }
}
