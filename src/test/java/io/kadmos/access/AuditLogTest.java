package io.kadmos.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.service.api.PendingOperation;

final class AuditLogTest {

    private static final AccessToken KNOWN = token(AccessToken.Type.STATIC, List.of("ops"));

    private static AccessToken token(AccessToken.Type type, List<String> identities) {
        return new AccessToken(type, identities, null, null, List.of(), null);
    }

    @ParameterizedTest
    @EnumSource(names = {"ANONYMOUS", "JWT"})
    void clientsWithoutAnIdentityCannotCrowdOutOtherLines(AccessToken.Type type) {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        LongAdder ofKnown = new LongAdder();
        AuditLog log = new AuditLog(AuditLog.Level.ALL, "node",
                line -> ofKnown.add(unblocked.join() && line.contains("ops") ? 1 : 0));
        for (int i = 0; i < 1_100; i++) {
            log.record(i < 1_000 ? token(type, List.of()) : KNOWN, "192.0.2.1",
                    new LinkedHashMap<>(Map.of("key", "k".repeat(10_000))));
        }
        unblocked.complete(true);
        log.close();
        assertThat(ofKnown.sum()).isEqualTo(100);
        assertThat(log.dropped()).isZero();
    }

    @Test
    void dropsAndCountsLinesInsteadOfWaitingForItsOutput() {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        LongAdder written = new LongAdder();
        AuditLog log = new AuditLog(AuditLog.Level.WRITES, "node", _ -> written.add(unblocked.join() ? 1 : 0));
        for (int i = 0; i < 1_000; i++) {
            log.record(KNOWN, "192.0.2.1", new LinkedHashMap<>(Map.of("key", "k".repeat(10_000))));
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
            long admitted = IntStream.range(0, 10_000).filter(_ -> log.admits(null)).count();
            assertThat(admitted).isBetween(20L, 5_000L).isEqualTo(10_000 - log.suppressed());
        }
    }

    @Test
    void limitsTheLinesOfValidTokensThatMatchNoIdentity() {
        try (AuditLog log = new AuditLog(AuditLog.Level.WRITES, "node", _ -> {})) {
            AccessToken stranger = token(AccessToken.Type.JWT, List.of());
            assertThat(IntStream.range(0, 10_000).filter(_ -> log.admits(stranger)).count()).isLessThan(5_000);
            assertThat(log.admits(KNOWN)).isTrue();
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
