package io.kadmos.dht.rpc;

/**
 * The lowest round trip to one peer in the current and the previous period. Unlike the smoothed round trip, it shows
 * the distance without the queues of an overload, and it still follows a longer route. Event loop only.
 */
final class LowestRoundTrip {

    static final long PERIOD_NANOS = 300_000_000_000L;

    private static final long NONE = Long.MAX_VALUE;

    private long period;
    private long currentNanos = NONE;
    private long previousNanos = NONE;

    void sample(long roundTripNanos, long nowNanos) {
        if (nowNanos / PERIOD_NANOS != period) {
            period = nowNanos / PERIOD_NANOS;
            previousNanos = currentNanos;
            currentNanos = NONE;
        }
        currentNanos = Math.min(currentNanos, roundTripNanos);
    }

    /** Zero before the first sample. */
    long nanos() {
        return currentNanos == NONE ? 0 : Math.min(currentNanos, previousNanos);
    }
}
