package io.kadmos.dht.register.policy;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Bytes by the time of their last use. Buckets widen as needed, so its size is bounded. Not thread-safe. */
final class AgeHistogram {

    private static final int MAX_BUCKETS = 4_096;

    private NavigableMap<Long, Long> buckets = new TreeMap<>();
    private int shift;
    private long total;
    private long boundary = Long.MIN_VALUE;
    private long excessAtBoundary;

    void add(long millis, long bytes) {
        total += bytes;
        buckets.merge(millis >> shift, bytes, Long::sum);
        while (buckets.size() > MAX_BUCKETS) {
            NavigableMap<Long, Long> wider = new TreeMap<>();
            buckets.forEach((bucket, sum) -> wider.merge(bucket >> 1, sum, Long::sum));
            buckets = wider;
            shift++;
        }
    }

    /** Selects the oldest bytes, so that at most this many remain. */
    void keep(long bytes) {
        long excess = total - bytes;
        for (Map.Entry<Long, Long> bucket : buckets.entrySet()) {
            if (excess > 0) {
                boundary = bucket.getKey();
                excessAtBoundary = excess;
                excess -= bucket.getValue();
            }
        }
    }

    /** Whether a value is among the selected bytes. Call it once per value. */
    boolean select(long millis, long bytes) {
        if (millis >> shift == boundary && excessAtBoundary > 0) {
            excessAtBoundary -= bytes;
            return true;
        }
        return millis >> shift < boundary;
    }
}
