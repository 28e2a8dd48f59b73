package io.kadmos.observability;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

import io.kadmos.dht.node.Node;

/**
 * Reports whether the event loop is running. This is the only liveness check, because a stuck loop is the only failure
 * that a restart fixes. A probe submits a task unless one is pending; the loop counts as stuck when a task has been
 * pending for 20 seconds. Thread-safe.
 */
@Component
final class LoopHealthIndicator implements HealthIndicator {

    /** Longer than a GC pause or CPU throttling, but short enough for a waiting operator. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Node node;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);
    private long submittedNanos;

    LoopHealthIndicator(Node node) {
        this.node = node;
    }

    @Override
    public synchronized Health health() {
        long now = System.nanoTime();
        if (pending.isDone()) {
            pending = node.readiness();
            submittedNanos = now;
        }
        Duration open = Duration.ofNanos(now - submittedNanos);
        return open.compareTo(TIMEOUT) < 0
                ? Health.up().build()
                : Health.down().withDetail("message", "the event loop has been blocked for " + open.toSeconds() + " s")
                        .build();
    }
}
