package io.kadmos.dht.rpc;

import io.kadmos.dht.channel.RoundTripEstimator;

/** Per-peer RPC state: the round-trip estimate, the number of calls in flight, and whether a response is overdue. */
final class PeerTiming {

    private final RoundTripEstimator roundTrip;
    private final LowestRoundTrip lowest = new LowestRoundTrip();
    private final BulkCalls bulk = new BulkCalls();
    private int inFlight;
    private boolean isOverdue;
    private long overdueSinceNanos;
    private long progressNanos;
    private long newestAnsweredNanos;
    private long lastResponseNanos;

    /** Seeds the estimate with the round-trip times measured for other peers (RFC 9040). */
    PeerTiming(RoundTripEstimator others) {
        roundTrip = RoundTripEstimator.expecting(others);
    }

    RoundTripEstimator roundTrip() {
        return roundTrip;
    }

    LowestRoundTrip lowest() {
        return lowest;
    }

    BulkCalls bulk() {
        return bulk;
    }

    int inFlight() {
        return inFlight;
    }

    /** Whether a request had to be retransmitted and the peer has not responded since. */
    boolean isOverdue() {
        return isOverdue;
    }

    /** For how long the peer has been overdue; zero if it is not. */
    long overdueNanos(long nowNanos) {
        return isOverdue ? nowNanos - overdueSinceNanos : 0;
    }

    void sentAgain(long nowNanos) {
        overdueSinceNanos = isOverdue ? overdueSinceNanos : nowNanos;
        isOverdue = true;
    }

    void responded(long callBeganNanos, long nowNanos) {
        lastResponseNanos = nowNanos;
        isOverdue = false;
        newestAnsweredNanos = Math.max(newestAnsweredNanos, callBeganNanos);
    }

    long lastResponseNanos() {
        return lastResponseNanos;
    }

    /** Whether the peer has responded to a call that began after this time. */
    boolean hasAnsweredCallAfter(long nanos) {
        return newestAnsweredNanos > nanos;
    }

    /** When the peer last accepted a record, or had no call in flight. */
    long progressNanos() {
        return progressNanos;
    }

    void accepted(long nowNanos) {
        progressNanos = nowNanos;
    }

    void callBegan(long nowNanos) {
        if (inFlight == 0) {
            progressNanos = nowNanos;
        }
        inFlight++;
    }

    void callEnded() {
        inFlight--;
    }
}
