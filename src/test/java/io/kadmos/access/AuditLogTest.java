package io.kadmos.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.service.api.PendingOperation;

final class AuditLogTest {

    @Test
    void dropsAndCountsLinesInsteadOfWaitingForItsOutput() {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        LongAdder written = new LongAdder();
        AuditLog log = new AuditLog(AuditLog.Level.WRITES, "node", _ -> written.add(unblocked.join() ? 1 : 0));
        for (int i = 0; i < 1_000; i++) {
            log.record(null, "192.0.2.1", new LinkedHashMap<>(Map.of("key", "k".repeat(10_000))));
        }
        unblocked.complete(true);
        log.close();
        assertThat(log.dropped()).isBetween(500L, 700L).isEqualTo(1_000 - written.sum());
    }

    @Test
    void countsLinesThatItsOutputFailsToWrite() {
        AuditLog log = new AuditLog(AuditLog.Level.WRITES, "node", _ -> {
            throw new UncheckedIOException(new IOException("No space left on device"));
        });
        log.record(null, "192.0.2.1", new LinkedHashMap<>());
        log.close();

        assertThat(log.dropped()).isOne();
    }

    @Test
    void limitsTheLinesOfUnknownClients() {
        try (AuditLog log = new AuditLog(AuditLog.Level.WRITES, "node", _ -> {})) {
            long admitted = IntStream.range(0, 10_000).filter(_ -> log.admitsUnauthenticated()).count();
            assertThat(admitted).isBetween(20L, 5_000L).isEqualTo(10_000 - log.suppressed());
        }
    }

    /** Otherwise a client could hide the writes of a batch by disconnecting. */
    @Test
    void anAbandonedOperationStillReportsItsResult() {
        CompletableFuture<String> write = new CompletableFuture<>();
        CompletableFuture<String> reported = new CompletableFuture<>();
        new PendingOperation<>(write, write::join, () -> {})
                .reporting(reported::complete, reported::completeExceptionally).close();
        write.complete("written");
        assertThat(reported).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("written");
    }
}
