package io.kadmos.dht.channel;

/**
 * Estimates one peer's round-trip time and retransmission timeout, following RFC 6298 (protocol.md W9). The caller must
 * not sample a retransmitted message, because it is unknown which copy the response belongs to (Karn's algorithm, RFC
 * 6298 §3). A timeout that proved too short therefore stays doubled until a message that was sent only once gets a
 * response (RFC 6298 §5.5–5.7). Times are nanoseconds. Event loop only.
 */
public final class RoundTripEstimator {

    /** The shortest timeout. With a shorter one, the pauses of a busy peer would look like losses. */
    public static final long FLOOR_NANOS = 20_000_000;
    /** The initial timeout, used until the peer has responded. */
    public static final long START_NANOS = 250_000_000;
    /** The longest timeout. */
    public static final long CAP_NANOS = 2_000_000_000;

    private boolean measured;
    private long smoothedNanos = START_NANOS;
    private long deviationNanos;
    private long timeoutNanos = START_NANOS;

    /**
     * Creates an estimator seeded from another estimator until it has its own sample, as TCP connections to one host
     * share their estimates (RFC 9040). Its first timeout is never longer than {@link #START_NANOS}.
     */
    public static RoundTripEstimator expecting(RoundTripEstimator other) {
        RoundTripEstimator estimator = new RoundTripEstimator();
        estimator.smoothedNanos = Math.min(other.smoothedNanos, START_NANOS);
        estimator.deviationNanos = other.deviationNanos;
        estimator.timeoutNanos = Math.min(other.timeoutNanos, START_NANOS);
        return estimator;
    }

    /** Records the round trip of a message that was sent exactly once (RFC 6298 §2.2, §2.3). */
    public void sample(long roundTripNanos) {
        if (measured) {
            long error = Math.abs(smoothedNanos - roundTripNanos);
            deviationNanos += (error - deviationNanos) / 4;
            smoothedNanos += (roundTripNanos - smoothedNanos) / 8;
        } else {
            measured = true;
            smoothedNanos = roundTripNanos;
            deviationNanos = roundTripNanos / 2;
        }
        timeoutNanos = Math.clamp(smoothedNanos + 4 * deviationNanos, FLOOR_NANOS, CAP_NANOS);
    }

    /**
     * Doubles the timeout after a timeout of this length expired (RFC 6298 §5.5). Concurrent timeouts of the same
     * length double it only once.
     */
    public void backOff(long passedNanos) {
        timeoutNanos = Math.max(timeoutNanos, Math.min(2 * passedNanos, CAP_NANOS));
    }

    /** How long to wait for a response before retransmitting. */
    public long timeoutNanos() {
        return timeoutNanos;
    }

    /** The smoothed round trip (SRTT of RFC 6298). */
    public long smoothedNanos() {
        return smoothedNanos;
    }

    /** A round-trip time that few responses exceed: SRTT plus four deviations, without the floor. */
    public long overdueNanos() {
        return smoothedNanos + 4 * deviationNanos;
    }
}
