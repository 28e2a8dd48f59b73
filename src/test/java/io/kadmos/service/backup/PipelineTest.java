package io.kadmos.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PipelineTest {

    @Test
    void endsTheInputOfATaskOnlyWhenTheCallerMustWaitForIt() throws IOException {
        CountDownLatch input = new CountDownLatch(1);
        List<Boolean> results = new ArrayList<>();
        try (Pipeline<Boolean> pipeline = new Pipeline<>(2, results::add)) {
            pipeline.add(1, () -> input.await(1, TimeUnit.MINUTES), input::countDown);
            pipeline.add(() -> false);
            assertThat(input.getCount()).isOne();

            pipeline.add(() -> false);
            assertThat(results).containsExactly(true);
        }
    }

    @Test
    void endsTheInputOfAllTasksBeforeItWaitsForTheFirst() throws IOException {
        CountDownLatch input = new CountDownLatch(1);
        List<Boolean> results = new ArrayList<>();
        try (Pipeline<Boolean> pipeline = new Pipeline<>(2, results::add)) {
            pipeline.add(() -> input.await(20, TimeUnit.SECONDS));
            pipeline.add(1, () -> true, input::countDown);
            pipeline.finish();
        }
        assertThat(results).containsExactly(true, true);
    }
}
