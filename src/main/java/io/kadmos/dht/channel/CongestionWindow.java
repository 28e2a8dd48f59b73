package io.kadmos.dht.channel;

/**
 * Limits how many parts of large messages are in flight to one peer: a variant of QUIC's NewReno (RFC 9002 §7),
 * counted in parts. The window doubles every round trip until the first loss. After that, it grows by one part per
 * round trip, and shrinks less after a loss than that of NewReno (protocol.md W16).
 */
final class CongestionWindow {

    /** The initial window (RFC 9002 §7.2). */
    static final int FIRST_PARTS = 10;
    /** The minimum window, which must cover the parts that a peer acknowledges together. */
    static final int MIN_PARTS = 2 * InboundMessage.PARTS_PER_ACK;

    /** A larger window grows by one part per round trip for each multiple of this size, after RFC 3649. */
    private static final int LARGE_PARTS = 128;
    /** The share of the window that remains after a loss, as in CUBIC (RFC 9438 §4.6). */
    private static final double KEPT_ON_LOSS = 0.7;

    /** Rare losses do not reduce the window below this size, because they are seldom caused by so few parts. */
    private static final int SMALL_PARTS = 32;
    /** Losses are rare while this many parts arrive for each one, which is the loss threshold of BBR version 2. */
    private static final int PARTS_PER_RARE_LOSS = 50;
    /** Random losses come in clusters, so this many in a row still count as rare after a time without any. */
    private static final int MAX_RARE_LOSSES = 4;

    private int parts = FIRST_PARTS;
    private int slowStartEnd = Integer.MAX_VALUE;
    /** The parts that arrived since the window last grew, after slow start. */
    private int arrived;
    /** A token bucket that arriving parts fill and lost parts empty. It is negative while losses are frequent. */
    private int lossAllowance;

    int parts() {
        return parts;
    }

    /** Called for every part that is acknowledged. */
    void countArrival() {
        lossAllowance = Math.min(lossAllowance + 1, MAX_RARE_LOSSES * PARTS_PER_RARE_LOSS);
    }

    /** Called for every part that is lost. */
    void countLoss() {
        lossAllowance = Math.max(lossAllowance, 0) - PARTS_PER_RARE_LOSS;
    }

    /** Counts a part that was sent with a full window and acknowledged, and widens the window when that is due. */
    void grow() {
        arrived++;
        if (parts < slowStartEnd || arrived >= Math.min(parts, LARGE_PARTS)) {
            parts++;
            arrived = 0;
        }
    }

    /** Narrows the window after a loss. Must be called only once for all parts that were in flight together. */
    void reduce() {
        int least = lossAllowance > 0 ? Math.min(parts, SMALL_PARTS) : MIN_PARTS;
        parts = Math.max((int) (parts * KEPT_ON_LOSS), least);
        slowStartEnd = parts;
        arrived = 0;
    }

    /**
     * Halves the window when nothing has arrived in time. The peer has probably only paused, so it recovers quickly.
     */
    void halveBriefly() {
        slowStartEnd = Math.max(slowStartEnd, parts);
        parts = Math.max(parts / 2, MIN_PARTS);
        arrived = 0;
    }
}
