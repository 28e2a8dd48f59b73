package io.kadmos.platform.net;

import java.time.Duration;

/**
 * Detects the first bulk transfer of a node. Repair also sends a large message now and then, so a total count would
 * eventually report one on every node. Not thread-safe.
 */
final class BulkTraffic {

    /** The number of parts of large messages that makes a bulk transfer. */
    static final int PARTS = 256;

    /** The count starts again after a pause of this length. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private int parts;
    private long lastPartNanos;

    /** Counts a part that was sent or received. Returns true once, when it detects a bulk transfer. */
    boolean count(long nowNanos) {
        if (parts == PARTS) {
            return false;
        }
        parts = nowNanos - lastPartNanos < PAUSE_NANOS ? parts + 1 : 1;
        lastPartNanos = nowNanos;
        return parts == PARTS;
    }
}
