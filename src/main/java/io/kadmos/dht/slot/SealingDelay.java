package io.kadmos.dht.slot;

import java.time.Duration;

import io.kadmos.dht.runtime.EventLoop;

/**
 * Delays the decisions of new reconfigurations for a moment after a backup has asked for a snapshot (protocol.md K2).
 * While many slots move, one of them is nearly always sealed, and a snapshot needs a moment at which none is. Event
 * loop only.
 */
public final class SealingDelay {

    /** Long enough for sealed slots to become active, and for the gateway to learn their epochs and try again. */
    private static final Duration DELAY = Duration.ofMillis(1_500);

    private final EventLoop loop;
    private Duration until = Duration.ZERO;

    /** Delays nothing until {@link #begin}. */
    public SealingDelay(EventLoop loop) {
        this.loop = loop;
    }

    /** Delays the decisions that become due within the next moment. */
    public void begin() {
        until = loop.uptime().plus(DELAY);
    }

    /** Runs a decision now, or when the current delay ends. Further backups cannot postpone it again. */
    public void thenRun(Runnable decision) {
        Duration left = until.minus(loop.uptime());
        if (left.isPositive()) {
            loop.schedule(left, decision);
        } else {
            decision.run();
        }
    }
}
