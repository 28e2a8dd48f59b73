package io.kadmos.service.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ChunkBudgetTest {

    private final ChunkBudget budget = new ChunkBudget(8);

    @Test
    void aFourthWriteWaitsButNotForeverBehindThreeThatHang() {
        long startNanos = System.nanoTime();
        assertThat(Stream.generate(() -> budget.writeInTurn(CompletableFuture<String>::new)).limit(4))
                .noneMatch(CompletableFuture::isDone);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(200));
    }

    @Test
    void admitsADownloadWhileStalledUploadsHoldAllTheirMemory() {
        List<ChunkBudget.Window<String>> uploads = Stream.generate(() -> budget.<String>admit("a", false)).limit(8)
                .toList();
        try (ChunkBudget.Window<String> download = budget.admit("a", true)) {
            assertThat(fill(download)).isEqualTo(1);
        }
        uploads.forEach(ChunkBudget.Window::close);
        assertThat(budget.chunksInMemory()).isZero();
    }

    @Test
    void admitsAnUploadOfAnotherClientWhileOneClientHoldsAllMemory() {
        List<ChunkBudget.Window<String>> held = Stream.generate(() -> budget.<String>admit("a", false)).limit(8)
                .toList();
        for (int i = 0; i < 2; i++) {
            try (ChunkBudget.Window<String> upload = budget.admit("b", false)) {
                assertThat(fill(upload)).isEqualTo(1);
            }
        }
        held.forEach(ChunkBudget.Window::close);
    }

    @Test
    void aWindowGrowsOnlyWhileHalfOfTheBudgetIsFree() {
        assertThat(fill(budget.admit("a", false))).isEqualTo(3);
        assertThat(fill(budget.admit("a", false))).isEqualTo(1);
    }

    private static int fill(ChunkBudget.Window<String> window) {
        int chunks = 0;
        for (; window.tryGrow(); chunks++) {
            window.add(CompletableFuture.completedFuture("chunk"));
        }
        return chunks;
    }
}
