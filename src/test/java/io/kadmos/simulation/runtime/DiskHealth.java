package io.kadmos.simulation.runtime;

import java.time.Duration;
import java.util.random.RandomGenerator;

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

    private static final long MAX_SYNC_NANOS = 5_000_000_000L;

    /** Draws the duration of one sync. */
    long syncNanos(RandomGenerator random) {
        if (slowSyncRate > 0 && random.nextDouble() < slowSyncRate) {
            return random.nextLong(MAX_SYNC_NANOS);
        }
        return (long) (sync.toNanos() * (0.25 - Math.log(1 - random.nextDouble())));
    }

    /** Draws whether one read fails. */
    boolean failsRead(RandomGenerator random) {
        return readErrorRate > 0 && random.nextDouble() < readErrorRate;
    }
}
