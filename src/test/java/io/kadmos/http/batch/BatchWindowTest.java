package io.kadmos.http.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BatchWindowTest {

    private static final Duration QUICK = Duration.ofMillis(250);
    private static final Duration SLOW = QUICK.plusMillis(1);

    private final CompletableFuture<Boolean> start = new CompletableFuture<>();
    private final List<CompletableFuture<?>> turns = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> results = new ArrayList<>();
    private long nowNanos;
    private int sent;

    @Test
    void quickWritesWidenTheWindow() {
        begin(true);
        assertThat(running()).isEqualTo(64);

        finishRunning(QUICK);
        assertThat(running()).isEqualTo(256);
        finishRunning(QUICK);
        assertThat(running()).isEqualTo(256);
    }

    @Test
    void slowWritesKeepTheWindowNarrow() {
        begin(true);

        finishRunning(SLOW);
        assertThat(running()).isEqualTo(64);
        finishRunning(SLOW);
        assertThat(running()).isEqualTo(64);
    }

    @Test
    void theWindowNarrowsWhenWritesBecomeSlow() {
        begin(true);
        finishRunning(QUICK);

        finishRunning(SLOW);
        assertThat(running()).isEqualTo(64);
    }

    @Test
    void readsKeepTheWindowNarrow() {
        begin(false);

        finishRunning(QUICK);
        assertThat(running()).isEqualTo(64);
    }

    @Test
    void noFurtherLineStartsAfterADisconnection() {
        begin(true);

        results.forEach(result -> result.cancel(false));
        assertThat(turns.subList(64, turns.size())).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    private void begin(boolean areWrites) {
        BatchWindow window = new BatchWindow(start, Duration.ofSeconds(2), () -> nowNanos);
        for (int line = 0; line < 1_000; line++) {
            turns.add(window.nextTurn(areWrites));
            results.add(new CompletableFuture<>());
            window.add(results.getLast());
        }
        assertThat(running()).isZero();
        start.complete(true);
    }

    private long running() {
        return turns.stream().filter(CompletableFuture::isDone).count() - sent;
    }

    private void finishRunning(Duration time) {
        nowNanos += time.toNanos();
        for (long left = running(); left > 0; left--) {
            results.get(sent++).complete(true);
        }
    }
}
