package io.kadmos.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs seeds of the model: the first ones in every build, and fresh ones in the longer search. {@code -Dmodel.seed=N}
 * runs one seed instead, and {@code -Dmodel.minutes=N} sets the duration of the longer search.
 */
@Order(1)
final class ModelIT {

    private static final Long SEED = Long.getLong("model.seed");
    private static final long FIRST_SEEDS = 5;
    private static final long MORE_SEEDS = 60;

    @Test
    void fixedSeedsBreakNoRule() {
        search(0, FIRST_SEEDS, Duration.ZERO);
    }

    @Test
    @Tag("long")
    void moreFixedSeedsBreakNoRule() {
        search(FIRST_SEEDS, MORE_SEEDS, Duration.ZERO);
    }

    @Test
    @Tag("long")
    @Tag("search")
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void freshSeedsBreakNoRule() {
        search(System.currentTimeMillis() * 1_000, 1, Duration.ofMinutes(Long.getLong("model.minutes", 5)));
    }

    private static void search(long start, long minSeeds, Duration minTime) {
        long first = SEED == null ? start : SEED;
        long seed = first;
        try (Search search = new Search()) {
            long deadline = System.nanoTime() + minTime.toNanos();
            do {
                search.run(seed++).ifPresent(failure -> fail("%s", search.shrink(failure)));
            } while (SEED == null && (seed - first < minSeeds || System.nanoTime() - deadline < 0));
            System.out.println((seed - first) + " seeds from " + first + " passed: " + search.responses());
            assertThat(search.responses()).isNotEmpty();
        }
    }
}
