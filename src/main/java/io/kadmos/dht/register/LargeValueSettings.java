package io.kadmos.dht.register;

import java.time.Duration;

import io.kadmos.dht.record.Body;

/**
 * The settings of values that are stored in chunks (protocol.md L1 to L6). Simulations use tiny chunks and a short
 * grace period.
 *
 * @param chunkBytes the number of bytes of a value in each chunk of a new upload
 * @param grace how long an upload record must remain unchanged before a collector closes or deletes it
 */
public record LargeValueSettings(int chunkBytes, Duration grace) {

    /** Leaves space for the client's key and a record header, so that a row or message fits into 1 MiB of heap. */
    public static final int MAX_CHUNK_BYTES = Body.MAX_VALUE_BYTES - 4096;

    /** Five minutes outlast a restart or a reconfiguration, during which a transfer cannot renew its upload record. */
    public static final LargeValueSettings DEFAULT = new LargeValueSettings(MAX_CHUNK_BYTES, Duration.ofMinutes(5));

    /** Checks the bounds. */
    public LargeValueSettings {
        if (chunkBytes < 1 || chunkBytes > MAX_CHUNK_BYTES || !grace.isPositive()) {
            throw new IllegalArgumentException("invalid chunk size or grace period: " + chunkBytes + ", " + grace);
        }
    }

    /** How often a transfer in progress renews its upload record. */
    public Duration renewalInterval() {
        return grace.dividedBy(5);
    }

    /** How long a member leaves a step of the collection to the member before it. At most two seconds. */
    public Duration turn() {
        return Duration.ofMillis(Math.clamp(grace.toMillis() / 5, 1, 2_000));
    }

    /** The pause between two passes of the collector. */
    public Duration collectionInterval() {
        return grace.dividedBy(10);
    }
}
