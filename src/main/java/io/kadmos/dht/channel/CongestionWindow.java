package io.kadmos.dht.channel;

/**
 * Limits how many parts of large messages are in flight to one peer: NewReno as used by QUIC (RFC 9002 §7), counted in
 * parts. The window doubles every round trip until the first loss. After that, it grows by one part per round trip and
 * is reduced on loss (protocol.md W16).
 */
final class CongestionWindow {

    /** The initial window (RFC 9002 §7.2). */
    static final int FIRST_PARTS = 10;
    /** The minimum window, which must cover the parts that a peer acknowledges together. */
    static final int LEAST_PARTS = 2 * InboundMessage.PARTS_PER_ACK;

    /** A larger window grows by one part per round trip for each multiple of this size, after RFC 3649. */
    private static final int LARGE_PARTS = 128;
    /** The share of the window that remains after a loss, as in CUBIC (RFC 9438 §4.6). */
    private static final double KEPT_ON_LOSS = 0.7;

    private int parts = FIRST_PARTS;
    private int slowStartEnd = Integer.MAX_VALUE;
    /** The parts that arrived since the window last grew, after slow start. */
    private int arrived;

    int parts() {
        return parts;
    }

    /** Called when a part that was sent with a full window is acknowledged. */
    void grow() {
        arrived++;
        if (parts < slowStartEnd || arrived >= Math.min(parts, LARGE_PARTS)) {
            parts++;
            arrived = 0;
        }
    }

    /** Called on loss, once for all parts that were in flight together. */
    void reduce() {
        parts = Math.max((int) (parts * KEPT_ON_LOSS), LEAST_PARTS);
        slowStartEnd = parts;
        arrived = 0;
    }

    /** Called when nothing has arrived in time. The peer has probably only paused, so the window recovers quickly. */
    void halveBriefly() {
        slowStartEnd = Math.max(slowStartEnd, parts);
        parts = Math.max(parts / 2, LEAST_PARTS);
        arrived = 0;
    }
}
