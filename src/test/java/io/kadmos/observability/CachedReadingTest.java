package io.kadmos.observability;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.node.Measurements;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.PlacementStatus;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.service.limits.CachedReading;

final class CachedReadingTest {

    private static final Measurements NUMBERS = new Measurements(Readiness.Reason.READY, Map.of(),
            new Measurements.Contacts(1, 0, 0), new NodeStatus.Slots(4096, 4096, 0, 0, 0, 0), 7, 0,
            new Measurements.Rows(3, 1, 1, false, false), 0, Duration.ZERO, PlacementStatus.NONE,
            new Measurements.Maintenance(new StorageReport(0, 0, 1), Instant.EPOCH, Set.of()));

    @Test
    void asksTheNodeOnceForManyGaugesAndAgainASecondLater() {
        AtomicInteger asked = new AtomicInteger();
        AtomicLong nanos = new AtomicLong();
        CachedReading<Measurements> snapshot = new CachedReading<>(() -> {
            asked.incrementAndGet();
            return CompletableFuture.completedFuture(NUMBERS);
        }, nanos::get);

        for (int gauge = 0; gauge < 50; gauge++) {
            assertThat(snapshot.latest()).contains(NUMBERS);
        }

        assertThat(asked).hasValue(1);
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(snapshot.latest()).contains(NUMBERS);
        assertThat(asked).hasValue(2);
    }

    @Test
    void isEmptyWhenTheNodeIsStopped() {
        CachedReading<Measurements> snapshot = new CachedReading<>(
                () -> CompletableFuture.failedFuture(new IllegalStateException("stopped")),
                () -> 0);

        assertThat(snapshot.latest()).isEmpty();
    }
}
