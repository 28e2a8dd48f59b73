package io.kadmos.simulation.runtime;

import java.time.Duration;

/**
 * The temporary behaviour of a disk. Rates are fractions between 0 and 1.
 *
 * @param sync the mean time to make a group of batches durable
 * @param slowSyncRate the fraction of syncs that take up to five seconds
 * @param readErrorRate the fraction of record reads that fail
 */
public record DiskHealth(Duration sync, double slowSyncRate, double readErrorRate) {

    /** A healthy SSD. */
    public static final DiskHealth GOOD = new DiskHealth(Duration.ofNanos(300_000), 0, 0);
}
