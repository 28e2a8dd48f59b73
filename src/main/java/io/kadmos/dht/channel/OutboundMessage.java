package io.kadmos.dht.channel;

import java.nio.ByteBuffer;

import io.kadmos.dht.channel.Frame.Ack;

/**
 * One outgoing large message, sent with selective repeat (protocol.md W7). This class chooses the next part;
 * {@link Path} decides how many parts may be in flight and when a part is lost. Times are uptime in nanoseconds.
 */
final class OutboundMessage {

    /** How many parts may be in flight, counted from the first unacknowledged part. One ACK can cover them all. */
    static final int WINDOW = 32;
    /** There is no part to send now. */
    static final int NONE = -1;

    private final long id;
    private final byte[] message;
    private final int partBytes;
    private final int count;
    private final Path path;
    private final Sending sending;

    /** All parts below this one are acknowledged. */
    private int base;
    /** No part from this one on was sent. */
    private int beyondSent;
    /** Bit i: part base + i is acknowledged. */
    private long acknowledged;
    /** Bit i: part base + i is lost and was not sent again. */
    private long lost;
    /**
     * For part p, at index p mod WINDOW: when it was last sent. The next two arrays are indexed in the same way and
     * hold the transmission number and whether the part was retransmitted.
     */
    private final long[] sentAtNanos = new long[WINDOW];

    private final long[] number = new long[WINDOW];
    private final boolean[] repeated = new boolean[WINDOW];
    private long lastProgressNanos;

    OutboundMessage(long id, byte[] message, int maxPartBytes, Path path, Sending sending) {
        this.id = id;
        this.sending = sending;
        this.message = message;
        // Equal parts: the last datagram is not a tiny one.
        this.partBytes = Math.ceilDiv(message.length, Math.ceilDiv(message.length, maxPartBytes));
        this.count = Frame.countParts(message.length, partBytes);
        this.path = path;
    }

    long id() {
        return id;
    }

    int totalBytes() {
        return message.length;
    }

    Sending sending() {
        return sending;
    }

    /** Whether the message has made no progress for this long. */
    boolean isIdle(long nowNanos, long idleNanos) {
        return beyondSent > 0 && nowNanos - lastProgressNanos >= idleNanos;
    }

    /** The part to send next: the first lost one, otherwise the first that was not sent, if the window admits it. */
    int next() {
        if (lost != 0) {
            return base + Long.numberOfTrailingZeros(lost);
        }
        return beyondSent < Math.min(count, base + WINDOW) ? beyondSent : NONE;
    }

    /** The number of parts that are neither acknowledged nor lost. */
    int underWay() {
        return beyondSent - base - Long.bitCount(acknowledged | lost);
    }

    /** Whether the peer waits for more parts before it acknowledges the last ones. It does so only without a gap. */
    boolean isAwaited() {
        return (acknowledged | lost) == 0 && (beyondSent - base) % InboundMessage.PARTS_PER_ACK != 0;
    }

    /** The length of the frame that carries a part, in bytes. */
    int frameBytes(int part) {
        return Frame.PART_OVERHEAD + length(part);
    }

    /** Appends the frame that carries a part. The part counts as sent now. */
    void send(int part, ByteBuffer out, long nowNanos) {
        out.put((byte) Frame.PART_TYPE).putLong(id).putInt(message.length);
        out.putShort((short) partBytes).putShort((short) part).put(message, part * partBytes, length(part));
        if (beyondSent == 0) {
            lastProgressNanos = nowNanos;
        }
        repeated[part % WINDOW] = part < beyondSent;
        sentAtNanos[part % WINDOW] = nowNanos;
        number[part % WINDOW] = path.send();
        lost &= ~bit(part);
        beyondSent = Math.max(beyondSent, part + 1);
    }

    /** Processes an ACK. */
    void acknowledge(Ack ack, long nowNanos) {
        int newest = NONE;
        for (int part = base; part < beyondSent; part++) {
            if ((acknowledged & bit(part)) == 0 && covers(ack, part)) {
                acknowledged |= bit(part);
                lost &= ~bit(part);
                path.arrive(number[part % WINDOW]);
                newest = newest == NONE || number[part % WINDOW] > number[newest % WINDOW] ? part : newest;
            }
        }
        if (newest != NONE) {
            lastProgressNanos = nowNanos;
            if (!repeated[newest % WINDOW]) {
                path.sample(nowNanos - sentAtNanos[newest % WINDOW]);
            }
        }
        int arrived = Long.numberOfTrailingZeros(~acknowledged);
        base += arrived;
        acknowledged >>>= arrived;
        lost >>>= arrived;
        if (base == count) {
            sending.end(Sending.State.DELIVERED);
        }
    }

    /** Marks the parts that now count as lost. Returns the uptime at which the next part will time out. */
    long findLost(long nowNanos, long timeoutNanos) {
        long nextDueNanos = Long.MAX_VALUE;
        for (int part = base; part < beyondSent; part++) {
            if (((acknowledged | lost) & bit(part)) == 0) {
                long sent = number[part % WINDOW];
                long dueNanos = sentAtNanos[part % WINDOW] + path.waitLimitNanos(sent, timeoutNanos);
                if (dueNanos <= nowNanos) {
                    lost |= bit(part);
                    path.lose(sent, timeoutNanos);
                } else {
                    nextDueNanos = Math.min(nextDueNanos, dueNanos);
                }
            }
        }
        return nextDueNanos;
    }

    private long bit(int part) {
        return 1L << (part - base);
    }

    private int length(int part) {
        return Math.min(partBytes, message.length - part * partBytes);
    }

    private static boolean covers(Ack ack, int part) {
        int bit = part - ack.cumulative() - 1;
        return part < ack.cumulative() || (bit >= 0 && bit < Frame.BITMAP_BITS && (ack.bitmap() >>> bit & 1) != 0);
    }
}
