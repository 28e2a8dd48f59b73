package io.kadmos.dht.register.policy;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common limit of all caches while a disk is short of space (protocol.md P3). It starts below their present size,
 * and falls until the disk has space again. Times are uptime. Not thread-safe.
 */
final class DiskLimit {

    private static final Logger LOG = LoggerFactory.getLogger(DiskLimit.class);

    private static final long NONE = Long.MAX_VALUE;
    private static final double SHRINK_FACTOR = 0.9;
    /** Long enough for the space of evicted values to return, so that the delay does not empty the caches. */
    private static final Duration SHRINK_INTERVAL = Duration.ofSeconds(10);
    /** An eviction ends the shortage within seconds, and the caches may need hours to fill the disk again. */
    private static final Duration REPORTED_FOR = Duration.ofDays(1);

    private long bytes = NONE;
    private Duration nextShrink = Duration.ZERO;
    private Duration reportedUntil = Duration.ZERO;
    private Duration nextWarning = Duration.ZERO;

    /** Updates the limit for the evictable bytes of all caches, and returns it. */
    long update(long cacheBytes, boolean needsSpace, Duration now) {
        if (now.compareTo(nextShrink) >= 0) {
            bytes = needsSpace ? Math.clamp(cacheBytes - 1, 0, (long) (bytes * SHRINK_FACTOR)) : NONE;
            nextShrink = needsSpace ? now.plus(SHRINK_INTERVAL) : now;
        }
        if (cacheBytes > bytes) {
            report(cacheBytes, now);
        }
        return bytes;
    }

    /** Whether the caches have exceeded the limit within the last day. */
    boolean wasExceededRecently(Duration now) {
        return now.compareTo(reportedUntil) < 0;
    }

    private void report(long cacheBytes, Duration now) {
        reportedUntil = now.plus(REPORTED_FOR);
        if (now.compareTo(nextWarning) >= 0) {
            nextWarning = reportedUntil;
            LOG.warn("the disk limits the caches: a node is short of space, so the least recently used entries of all"
                    + " caches are evicted before cache-size is reached; add disk space or lower cache-size:"
                    + " cache-bytes={}", cacheBytes);
        }
    }
}
