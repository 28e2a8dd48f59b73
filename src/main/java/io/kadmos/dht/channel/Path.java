package io.kadmos.dht.channel;

import java.time.Duration;

/**
 * Congestion control and loss detection for one peer, shared by all large messages to that peer (protocol.md W16). Each
 * transmission of a part has a sequence number. Times are nanoseconds.
 */
final class Path {

    /** The slowest round trip decays over about this many parts. */
    private static final int MEMORY_PARTS = 256;

    /** Enough to keep the peer busy. Small messages wait behind these parts. */
    private static final int MAX_QUEUED_PARTS = 32;
    /** In addition, the path itself holds one part for this much of its round trip, which is about 1 Gbit/s. */
    private static final long NANOS_PER_PART = 10_000;
    private static final long MIN_PROBE_NANOS = Duration.ofMillis(1).toNanos();
    private static final long FASTEST_KEPT_NANOS = Duration.ofSeconds(10).toNanos();

    private final RoundTripEstimator roundTrip = new RoundTripEstimator();
    private CongestionWindow window = new CongestionWindow();
    /** The slowest recent round trip; 0 before the first sample. */
    private long slowestNanos;
    /** The shortest round trip since it was last forgotten, or 0. */
    private long fastestNanos;
    private long forgottenAtNanos;
    private boolean isFastestOld;
    /** The number of the next transmission. */
    private long next;
    /** The greatest number that was acknowledged. */
    private long newest = -1;
    /** All transmissions that were in flight when the window was last reduced have lower numbers. */
    private long beyondReduction;
    private boolean full;
    private boolean hasLost;

    /** Returns to the initial window, because the parts that it counts have a new size. */
    void resetWindow() {
        window = new CongestionWindow();
    }

    /** Lets the shortest round trip expire, because the route may have changed. */
    void age(long nowNanos) {
        if (nowNanos - forgottenAtNanos > FASTEST_KEPT_NANOS) {
            forgottenAtNanos = nowNanos;
            isFastestOld = true;
        }
    }

    /** Whether a transmission was lost since the previous call. */
    boolean takeLoss() {
        boolean result = hasLost;
        hasLost = false;
        return result;
    }

    /** Whether the path must empty before further parts are sent. */
    boolean isEmptying() {
        return isFastestOld;
    }

    /** Whether the window allows another part, given the number in flight. */
    boolean hasCapacity(int underWay) {
        if (isFastestOld) {
            // The path must empty first, or the next sample would include the queue that it is meant to limit.
            if (underWay > 0) {
                return false;
            }
            isFastestOld = false;
            fastestNanos = 0;
        }
        full = underWay >= window.parts();
        return !full && underWay < MAX_QUEUED_PARTS + fastestNanos / NANOS_PER_PART;
    }

    /** Records that a part is sent. Returns the transmission number. */
    long send() {
        return next++;
    }

    /**
     * Records the acknowledgement of the part last sent under this number. A window that was not full does not grow,
     * because it has not shown that the path can carry more (RFC 9002 §7.8).
     */
    void arrive(long number) {
        newest = Math.max(newest, number);
        window.countArrival();
        if (full && number >= beyondReduction) {
            window.grow();
        }
    }

    /** Records the round trip of a part that was sent once. */
    void sample(long roundTripNanos) {
        roundTrip.sample(roundTripNanos);
        fastestNanos = fastestNanos == 0 ? roundTripNanos : Math.min(roundTripNanos, fastestNanos);
        slowestNanos = Math.max(roundTripNanos, slowestNanos - slowestNanos / MEMORY_PARTS);
    }

    /** How long a full window waits for an ACK before further parts provoke one (RFC 8985 §7). */
    long lossProbeNanos() {
        return Math.max(MIN_PROBE_NANOS, 2 * roundTrip.smoothedNanos());
    }

    /** How long a transmission may stay unacknowledged while no later transmission has arrived. */
    long timeoutNanos() {
        return Math.max(roundTrip.timeoutNanos(), overdueNanos());
    }

    /**
     * How long a transmission may stay unacknowledged before it counts as lost. Once a later transmission has arrived,
     * the peer is evidently not paused, so there is no need to wait for the timeout (RACK, RFC 8985 §3.1).
     */
    long waitLimitNanos(long number, long timeoutNanos) {
        return number < newest && slowestNanos > 0 ? overdueNanos() : timeoutNanos;
    }

    /**
     * Records a lost transmission. The window is reduced once for all transmissions that were in flight together (RFC
     * 9002 §7.3.2). If the loss was detected by the timeout, the timeout doubles.
     */
    void lose(long number, long timeoutNanos) {
        hasLost = true;
        window.countLoss();
        if (number >= beyondReduction) {
            if (number > newest) {
                window.halveBriefly();
            } else {
                window.reduce();
            }
            beyondReduction = next;
        }
        if (number > newest) {
            roundTrip.backOff(timeoutNanos);
        }
    }

    /**
     * Twice the slowest round trip: once to cover reordering, and once because a peer may wait that long for the rest
     * of a turn before it acknowledges ({@link OutboundMessage#isAwaited}).
     */
    private long overdueNanos() {
        return 2 * slowestNanos;
    }
}
