package io.kadmos.dht.rpc;

/**
 * Limits how many requests a node retransmits without evidence of a loss (protocol.md W9). When a whole cluster slows
 * down, every response is overdue before any round-trip estimate can follow, and repeating every request would double
 * the load that caused the delay. Times are uptime in nanoseconds. Event loop only.
 */
final class RetransmissionBudget {

    /** The most retransmissions that can be saved up for a burst of losses. */
    static final int RESERVE = 64;
    /** This many calls earn one retransmission. */
    static final int CALLS_EACH = 10;
    /** So does this time, because a node with few calls may lose many of them. */
    static final long NANOS_EACH = 50_000_000;

    private static final long MAX_CREDIT_NANOS = RESERVE * NANOS_EACH;

    private long creditNanos = MAX_CREDIT_NANOS;
    private long updatedNanos;

    void callBegan() {
        creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + NANOS_EACH / CALLS_EACH);
    }

    /** Spends one retransmission, and returns false if none is left. */
    boolean trySpend(long nowNanos) {
        creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + nowNanos - updatedNanos);
        updatedNanos = nowNanos;
        if (creditNanos < NANOS_EACH) {
            return false;
        }
        creditNanos -= NANOS_EACH;
        return true;
    }
}
