package io.kadmos.dht.channel;

/**
 * Congestion control and loss detection for one peer, shared by all large messages to that peer (protocol.md W16). Each
 * transmission of a part has a sequence number. Times are nanoseconds.
 */
final class Path {

    /** The slowest round trip decays over about this many parts. */
    private static final int MEMORY_PARTS = 256;

    private final RoundTripEstimator roundTrip = new RoundTripEstimator();
    private CongestionWindow window = new CongestionWindow();
    /** The slowest recent round trip; 0 before the first sample. */
    private long slowestNanos;
    /** The number of the next transmission. */
    private long next;
    /** The greatest number that was acknowledged. */
    private long newest = -1;
    /** All transmissions that were in flight when the window was last halved have lower numbers. */
    private long beyondHalving;
    private boolean full;
    private boolean hasLost;

    /** Returns to the initial window, because the parts that it counts have a new size. */
    void resetWindow() {
        window = new CongestionWindow();
    }

    /** Whether a transmission was lost since the previous call. */
    boolean takeLoss() {
        boolean result = hasLost;
        hasLost = false;
        return result;
    }

    /** Whether the window allows another part, given the number in flight. */
    boolean hasCapacity(int underWay) {
        full = underWay >= window.parts();
        return !full;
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
        if (full && number >= beyondHalving) {
            window.grow();
        }
    }

    /** Records the round trip of a part that was sent once. */
    void sample(long roundTripNanos) {
        roundTrip.sample(roundTripNanos);
        slowestNanos = Math.max(roundTripNanos, slowestNanos - slowestNanos / MEMORY_PARTS);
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
     * Records a lost transmission. The window is halved once for all transmissions that were in flight together (RFC
     * 9002 §7.3.2). If the loss was detected by the timeout, the timeout doubles.
     */
    void lose(long number, long timeoutNanos) {
        hasLost = true;
        if (number >= beyondHalving) {
            window.halve();
            beyondHalving = next;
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
