package io.kadmos.dht.channel;

import java.nio.ByteBuffer;
import java.util.BitSet;

import io.kadmos.dht.channel.Frame.Ack;

/**
 * One outgoing large message, sent with selective repeat (protocol.md W7). This class chooses the next part;
 * {@link Path} decides how many parts may be in flight and when a part is lost. Times are uptime in nanoseconds.
 */
final class OutboundMessage {

    /** The parts that an ACK describes: the first missing one, and those of its bitmap. */
    private static final int REPORTED = 1 + Frame.BITMAP_BITS;
    /** A part that is this far behind is lost at once, because it is about to hide later parts from the ACKs. */
    private static final int OVERTAKEN_BY = 32;
    /** How much of a message may be in flight, counted from the first unacknowledged part. */
    private static final int WINDOW_BYTES = 512 << 10;
    /** There is no part to send now. */
    static final int NONE = -1;

    private final long id;
    private final byte[] message;
    private final int partBytes;
    private final int count;
    private final Path path;
    private final MessageDelivery sending;
    private final OutboundQueue.Lane lane;

    /** All parts below this one are acknowledged. */
    private int base;
    /** No part from this one on was sent. */
    private int beyondSent;
    private final BitSet acknowledged = new BitSet();
    /** The parts that are lost and were not sent again. */
    private final BitSet lost = new BitSet();
    private final BitSet repeated = new BitSet();
    /** When each part was last sent, and under which transmission number. */
    private final long[] sentAtNanos;
    private final long[] number;
    private int underWay;
    private long lastProgressNanos;

    OutboundMessage(long id, byte[] message, int maxPartBytes, Path path, MessageDelivery sending,
            OutboundQueue.Lane lane) {
        this.id = id;
        this.lane = lane;
        this.sending = sending;
        this.message = message;
        // Equal parts: the last datagram is not a tiny one.
        this.partBytes = Math.ceilDiv(message.length, Math.ceilDiv(message.length, maxPartBytes));
        this.count = Frame.countParts(message.length, partBytes);
        this.path = path;
        this.sentAtNanos = new long[count];
        this.number = new long[count];
    }

    long id() {
        return id;
    }

    OutboundQueue.Lane lane() {
        return lane;
    }

    boolean isBulk() {
        return lane == OutboundQueue.Lane.BULK;
    }

    int totalBytes() {
        return message.length;
    }

    MessageDelivery sending() {
        return sending;
    }

    boolean hasBegun() {
        return beyondSent > 0;
    }

    /** Whether the message has made no progress for this long. */
    boolean isIdle(long nowNanos, long idleNanos) {
        return beyondSent > 0 && nowNanos - lastProgressNanos >= idleNanos;
    }

    /** The part to send next: the first lost one, otherwise the first that was not sent, if the window admits it. */
    int next() {
        if (!lost.isEmpty()) {
            return lost.nextSetBit(base);
        }
        return beyondSent < count && (beyondSent - base < WINDOW_BYTES / partBytes || isAwaited()) ? beyondSent : NONE;
    }

    /** The number of parts that count against the window. Hidden parts must not block the repair of their gap. */
    int underWay() {
        return underWay - hiddenByLoss();
    }

    /** Whether the peer waits for more parts before it acknowledges the last ones. It does so only without a gap. */
    boolean isAwaited() {
        return underWay == beyondSent - base && (beyondSent - base) % InboundMessage.PARTS_PER_ACK != 0;
    }

    /** The parts in flight that a lost part keeps the ACKs from reporting. Most of them have left the network. */
    private int hiddenByLoss() {
        return lost.isEmpty() ? 0 : Math.max(0, beyondSent - base - REPORTED);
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
        repeated.set(part, part < beyondSent);
        sentAtNanos[part] = nowNanos;
        number[part] = path.send();
        lost.clear(part);
        underWay++;
        beyondSent = Math.max(beyondSent, part + 1);
    }

    /** Processes an ACK. */
    void acknowledge(Ack ack, long nowNanos) {
        int newest = NONE;
        int end = Math.min(beyondSent, ack.cumulative() + (ack.bitmap() == 0 ? 0 : REPORTED));
        for (int part = acknowledged.nextClearBit(base); part < end; part = acknowledged.nextClearBit(part + 1)) {
            if (covers(ack, part)) {
                acknowledged.set(part);
                underWay -= lost.get(part) ? 0 : 1;
                lost.clear(part);
                path.arrive(number[part]);
                newest = newest == NONE || number[part] > number[newest] ? part : newest;
            }
        }
        if (newest != NONE) {
            lastProgressNanos = nowNanos;
            if (!repeated.get(newest)) {
                path.sample(nowNanos - sentAtNanos[newest]);
            }
        }
        base = acknowledged.nextClearBit(base);
        if (base == count) {
            sending.end(MessageDelivery.State.DELIVERED);
        }
    }

    /**
     * Marks the parts that now count as lost, among those that an ACK could have reported. Returns the uptime at which
     * the next part will time out.
     */
    long findLost(long nowNanos, long timeoutNanos) {
        long nextDueNanos = Long.MAX_VALUE;
        for (int part = base; part < Math.min(beyondSent, base + REPORTED); part++) {
            if (!acknowledged.get(part) && !lost.get(part)) {
                long sent = number[part];
                long dueNanos = sentAtNanos[part] + path.waitLimitNanos(sent, timeoutNanos);
                if (dueNanos <= nowNanos || (!repeated.get(part) && acknowledged.length() - part > OVERTAKEN_BY)) {
                    lost.set(part);
                    underWay--;
                    path.lose(sent, timeoutNanos);
                } else {
                    nextDueNanos = Math.min(nextDueNanos, dueNanos);
                }
            }
        }
        return nextDueNanos;
    }

    private int length(int part) {
        return Math.min(partBytes, message.length - part * partBytes);
    }

    private static boolean covers(Ack ack, int part) {
        int bit = part - ack.cumulative() - 1;
        return part < ack.cumulative() || (bit >= 0 && bit < Frame.BITMAP_BITS && (ack.bitmap() >>> bit & 1) != 0);
    }
}
