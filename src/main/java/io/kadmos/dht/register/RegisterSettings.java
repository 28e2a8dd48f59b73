package io.kadmos.dht.register;

import java.time.Duration;

/**
 * The settings of the registers. Simulations shorten the intervals.
 *
 * @param repairInterval the mean delay between two repair comparisons when one other member remains to be compared;
 *     shorter with more members
 * @param sweepInterval the delay between two scans of this replica for expired values
 * @param rowCacheBytes the memory limit of the row cache, in bytes
 * @param largestValuesUnderWay maximum number of values of unknown size in flight to the gateway; each is budgeted at
 *     the maximum value size
 * @param shortBurst how many concurrent writes of batches run singly, before further ones form groups (protocol.md R40)
 */
public record RegisterSettings(Duration repairInterval, Duration sweepInterval, long rowCacheBytes,
        int largestValuesUnderWay, int shortBurst, LargeValueSettings largeValues) {

    /**
     * A replica compares itself with another member about every 30 s or more often, so a write that missed it arrives
     * soon. 32 MiB hold the working set of a small cache. 64 large values at once keep a network busy.
     */
    public static final RegisterSettings DEFAULT = new RegisterSettings(Duration.ofSeconds(30), Duration.ofSeconds(5),
            32L << 20, 64, 16, LargeValueSettings.DEFAULT);

    /** The same settings for a node with another amount of memory. */
    public RegisterSettings within(long cacheBytes, int values) {
        return new RegisterSettings(repairInterval, sweepInterval, cacheBytes, values, shortBurst, largeValues);
    }

    /** The same settings with other settings for large values. */
    public RegisterSettings with(LargeValueSettings large) {
        return new RegisterSettings(repairInterval, sweepInterval, rowCacheBytes, largestValuesUnderWay, shortBurst,
                large);
    }

    /** The intervals and the limits must be positive. */
    public RegisterSettings {
        if (!repairInterval.isPositive() || !sweepInterval.isPositive() || rowCacheBytes <= 0
                || largestValuesUnderWay <= 0) {
            throw new IllegalArgumentException(
                    "must be positive: " + repairInterval + ", " + sweepInterval + ", " + rowCacheBytes + ", "
                            + largestValuesUnderWay);
        }
    }
}
