package io.kadmos.http.watch;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Detects that a subscription cannot advance. Used by one thread.
 *
 * <p>The resume position advances every few seconds while a quorum of every slot reports its changes. A position that
 * stands still is no proof of an outage, though: it also waits for a slot that moves, for a long catch-up and for a
 * slow client, and a reconnect would only restart that work. An outage of a few seconds, in turn, ends sooner than a
 * reconnect. A stall therefore needs both a position that stands still and an outage.
 */
final class StallDetector {

    /** Longer than a node needs to suspect a silent peer, and short enough to end a request within 20 seconds. */
    static final Duration PATIENCE = Duration.ofSeconds(12);

    private final LongSupplier positions;
    private final Outages outages;
    private final LongSupplier nanoTime;
    private long position;
    private long sinceNanos;

    StallDetector(LongSupplier positions, Outages outages, LongSupplier nanoTime) {
        this.positions = positions;
        this.outages = outages;
        this.nanoTime = nanoTime;
        this.position = positions.getAsLong();
        this.sinceNanos = nanoTime.getAsLong();
    }

    /** Returns the cause of a stall, at most once per {@link #PATIENCE}. Must be called every few seconds. */
    Optional<Outages.Outage> poll() {
        long reached = positions.getAsLong();
        long now = nanoTime.getAsLong();
        boolean hasAdvanced = reached != position;
        Optional<Outages.Outage> cause = hasAdvanced || now - sinceNanos < PATIENCE.toNanos()
                ? Optional.empty()
                : outages.current();
        if (hasAdvanced || cause.isPresent()) {
            position = reached;
            sinceNanos = now;
        }
        return cause;
    }
}
