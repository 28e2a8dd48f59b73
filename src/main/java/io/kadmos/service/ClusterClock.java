package io.kadmos.service;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.TrustedTime;

/**
 * The agreed time of the cluster (protocol.md G6), or the wall clock while there is none. It extrapolates a sample that
 * it renews in the background, so it never waits for the event loop. Thread-safe.
 */
public final class ClusterClock implements InstantSource {

    private static final long RENEWAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Node node;
    private final AtomicBoolean isRenewing = new AtomicBoolean();
    private volatile Sample sample = new Sample(Optional.empty(), System.nanoTime() - RENEWAL_NANOS);

    private record Sample(Optional<Instant> agreed, long atNanos) {}

    public ClusterClock(Node node) {
        this.node = node;
    }

    @Override
    public Instant instant() {
        Sample latest = sample;
        long ageNanos = System.nanoTime() - latest.atNanos;
        if (ageNanos >= RENEWAL_NANOS && isRenewing.compareAndSet(false, true)) {
            var _ = node.time().exceptionally(_ -> TrustedTime.UNKNOWN).thenAccept(time -> {
                sample = new Sample(time.instant(), System.nanoTime());
                isRenewing.set(false);
            });
        }
        return latest.agreed.map(agreed -> agreed.plusNanos(ageNanos)).orElseGet(Instant::now);
    }
}
