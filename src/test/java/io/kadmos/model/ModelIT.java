package io.kadmos.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs fresh seeds of the model. {@code -Dmodel.seed=N} runs one seed instead, and {@code -Dmodel.minutes=N} sets the
 * duration of the longer search.
 */
@Order(1)
final class ModelIT {

    private static final Long SEED = Long.getLong("model.seed");

    @Test
    void freshSeedsBreakNoRule() {
        search(Duration.ofMinutes(1));
    }

    @Test
    @Tag("long")
    void moreSeedsBreakNoRule() {
        search(Duration.ofMinutes(Long.getLong("model.minutes", 3)));
    }

    private static void search(Duration time) {
        long first = SEED == null ? System.currentTimeMillis() * 1_000 : SEED;
        long seed = first;
        try (Search search = new Search()) {
            long deadline = System.nanoTime() + time.toNanos();
            do {
                search.run(seed++).ifPresent(failure -> fail("%s", search.shrink(failure)));
            } while (SEED == null && System.nanoTime() - deadline < 0);
            System.out.println((seed - first) + " seeds from " + first + " passed: " + search.responses());
            assertThat(search.responses()).isNotEmpty();
        }
    }
}
