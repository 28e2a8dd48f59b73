package io.kadmos.dht.channel;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

import io.kadmos.dht.channel.Frame.Ack;
import io.kadmos.dht.id.Contact;

/**
 * The large messages for one peer. A limited number are in flight, served round-robin within one congestion window;
 * the others are queued (protocol.md W7, W16, W20). Times are uptime in nanoseconds.
 */
final class OutboundQueue {

    /**
     * Maximum number of long messages of one kind of traffic in flight to one peer. A peer accepts more, so that
     * abandoned messages do not block new ones at the peer.
     */
    static final int MAX_ACTIVE = 4;
    /** The same limit for short messages. With that of the long ones, a peer would get four values per round trip. */
    static final int MAX_ACTIVE_SHORT = 64;
    /** A message of at most this size is short. Its parts usually leave in one turn. */
    private static final int SHORT_BYTES = 5 << 10;
    /** A message of this size begins only when the earlier ones of this size have nothing to send. */
    private static final int ORDERED_BYTES = 512 << 10;
    /**
     * The size of the path is checked after this long without progress. After a pause of either node, the timeout can
     * be longer than the life of a message, and then no part would ever count as lost.
     */
    private static final long STALL_NANOS = Duration.ofMillis(400).toNanos();

    private final Outboxes outboxes;
    private final Path path;
    private final PathSize size;
    /** The messages in flight; the first has the next turn. */
    private final Deque<OutboundMessage> active = new ArrayDeque<>();
    private final Map<Lane, Deque<Queued>> waiting = new EnumMap<>(Lane.class);
    /** The number of messages in flight. */
    private final Map<Lane, Integer> activeCounts = new EnumMap<>(Lane.class);
    private Contact to;
    private int bytes;
    /** When to send a loss probe. Only one is sent until the window opens again. */
    private long lossProbeNanos = Long.MAX_VALUE;

    /** Each lane has its own queue, and its own limit on the messages in flight. */
    enum Lane {
        SHORT(MAX_ACTIVE_SHORT), LONG(MAX_ACTIVE), BULK(MAX_ACTIVE);

        private final int maxActive;

        Lane(int maxActive) {
            this.maxActive = maxActive;
        }
    }

    /** A message that is not cut into parts yet, because the size of the path may change until its turn. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Queued(long id, byte[] message, MessageDelivery sending) {}

    OutboundQueue(Contact to, Path path, PathSize size, Outboxes outboxes) {
        this.size = size;
        this.to = to;
        this.path = path;
        this.outboxes = outboxes;
    }

    static boolean isShort(int messageBytes) {
        return messageBytes <= SHORT_BYTES;
    }

    /** The length of all its messages. */
    int bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return active.isEmpty() && waiting.values().stream().allMatch(Deque::isEmpty);
    }

    /** Queues a message; all go to the newest address of the peer. */
    MessageDelivery add(long id, byte[] message, Traffic traffic, Contact newest) {
        Queued large = new Queued(id, message, MessageDelivery.underWay());
        to = newest;
        bytes += message.length;
        Lane ifLong = traffic == Traffic.BULK ? Lane.BULK : Lane.LONG;
        waiting.computeIfAbsent(isShort(message.length) ? Lane.SHORT : ifLong, _ -> new ArrayDeque<>()).add(large);
        return large.sending();
    }

    void acknowledge(Ack ack, long nowNanos) {
        for (OutboundMessage large : active) {
            if (large.id() == ack.messageId()) {
                large.acknowledge(ack, nowNanos);
            }
        }
    }

    /** Aborts the messages whose parts no longer fit the path. Their senders repeat them (protocol.md W8, W9). */
    void endOversized() {
        for (OutboundMessage large : active) {
            if (DatagramCipher.OVERHEAD_BYTES + large.frameBytes(0) > size.bytes()) {
                large.sending().end(MessageDelivery.State.FAILED);
            }
        }
    }

    /** Aborts stalled messages. */
    void endIdle(long nowNanos, long idleNanos) {
        for (OutboundMessage large : active) {
            if (large.isIdle(nowNanos, idleNanos)) {
                large.sending().end(MessageDelivery.State.FAILED);
            }
        }
    }

    /**
     * Drops the messages that ended, starts those that wait, and sends what the window allows. Returns the uptime at
     * which to call this again at the latest.
     */
    long advance(long nowNanos) {
        dropEnded();
        path.age(nowNanos);
        waiting.forEach((lane, queued) -> {
            while (activeCounts.getOrDefault(lane, 0) < lane.maxActive && !queued.isEmpty()) {
                activate(queued.remove(), lane, nowNanos);
            }
        });
        long timeoutNanos = path.timeoutNanos();
        long dueNanos = active.isEmpty() ? Long.MAX_VALUE : nowNanos + timeoutNanos;
        for (OutboundMessage large : active) {
            dueNanos = Math.min(dueNanos, large.findLost(nowNanos, timeoutNanos));
        }
        long checkNanos = Math.min(timeoutNanos, STALL_NANOS);
        if (path.takeLoss() || isStalled(nowNanos)) {
            probe(size.check(nowNanos, checkNanos));
        }
        sendParts(nowNanos);
        dueNanos = Math.min(dueNanos, probeForLoss(nowNanos));
        return active.isEmpty() || !size.isRaised() ? dueNanos : Math.min(dueNanos, nowNanos + checkNanos);
    }

    private void activate(Queued large, Lane lane, long nowNanos) {
        if (large.sending().state() == MessageDelivery.State.UNDER_WAY) {
            probe(size.search(nowNanos));
            int maxPartBytes = size.bytes() - DatagramCipher.OVERHEAD_BYTES - Frame.PART_OVERHEAD;
            active.add(new OutboundMessage(large.id(), large.message(), maxPartBytes, path, large.sending(), lane));
            activeCounts.merge(lane, 1, Integer::sum);
        } else {
            bytes -= large.message().length;
        }
    }

    private boolean isStalled(long nowNanos) {
        for (OutboundMessage large : active) {
            if (large.isIdle(nowNanos, STALL_NANOS)) {
                return true;
            }
        }
        return false;
    }

    private void probe(List<Integer> sizes) {
        for (int datagramBytes : sizes) {
            outboxes.sendAlone(to, datagramBytes - DatagramCipher.OVERHEAD_BYTES,
                    new Frame.Probe(datagramBytes)::writeTo);
        }
    }

    /** Ends all messages; those that were not delivered have failed. */
    void close() {
        active.forEach(large -> large.sending().abandon());
        waiting.values().forEach(queued -> queued.forEach(large -> large.sending().abandon()));
    }

    private void dropEnded() {
        Iterator<OutboundMessage> messages = active.iterator();
        while (messages.hasNext()) {
            OutboundMessage large = messages.next();
            MessageDelivery.State state = large.sending().state();
            if (state != MessageDelivery.State.UNDER_WAY) {
                messages.remove();
                bytes -= large.totalBytes();
                activeCounts.merge(large.lane(), -1, Integer::sum);
            }
            if (state == MessageDelivery.State.FAILED) {
                new Frame.Abandon(large.id()).writeTo(outboxes.reserve(to, Frame.ABANDON_BYTES));
            }
        }
    }

    private void sendParts(long nowNanos) {
        int passed = 0;
        int underWay = partsUnderWay();
        while (passed < active.size()) {
            OutboundMessage large = active.remove();
            active.add(large);
            int before = large.underWay();
            passed = takeTurn(large, underWay, nowNanos) ? 0 : passed + 1;
            underWay += large.underWay() - before;
        }
    }

    /**
     * Sends one turn's parts if the window is open. A turn ends at a part that the peer acknowledges, even slightly
     * beyond the window. Otherwise delivered but unacknowledged parts would fill the window until they time out.
     */
    private boolean takeTurn(OutboundMessage large, int underWay, long nowNanos) {
        if (large.next() == OutboundMessage.NONE
                || !(large.isAwaited() || (!yields(large) && (path.hasCapacity(underWay) || isCrowdedOut(large))))) {
            return false;
        }
        sendTurn(large, nowNanos);
        lossProbeNanos = nowNanos + path.lossProbeNanos();
        return true;
    }

    /**
     * Whether the other kind of traffic fills the window. Each kind may have the minimum window in flight, so that a
     * client's value does not wait a round trip for pages, and clients cannot stop a transfer.
     */
    private boolean isCrowdedOut(OutboundMessage large) {
        if (activeCounts.getOrDefault(Lane.BULK, 0) == 0 || path.isEmptying()) {
            return false;
        }
        int own = 0;
        for (OutboundMessage other : active) {
            own += other.isBulk() == large.isBulk() ? other.underWay() : 0;
        }
        return own < CongestionWindow.MIN_PARTS;
    }

    private void sendTurn(OutboundMessage large, long nowNanos) {
        do {
            int part = large.next();
            outboxes.append(to, large.frameBytes(part), out -> large.send(part, out, nowNanos));
        } while (large.next() != OutboundMessage.NONE && large.isAwaited());
    }

    /**
     * Sends one turn beyond the window if the peer is silent. One ACK often covers the whole window, so its loss would
     * otherwise cost a timeout. Returns the uptime at which a probe is due.
     */
    private long probeForLoss(long nowNanos) {
        for (OutboundMessage large : active) {
            if (large.next() != OutboundMessage.NONE && !yields(large)) {
                if (nowNanos >= lossProbeNanos) {
                    lossProbeNanos = Long.MAX_VALUE;
                    sendTurn(large, nowNanos);
                }
                return lossProbeNanos;
            }
        }
        return Long.MAX_VALUE;
    }

    /**
     * Whether a page or a large message that has not begun waits for an earlier one of its lane. Messages that took
     * turns would all arrive at once, and the network and the disk would then idle alternately.
     */
    private boolean yields(OutboundMessage large) {
        if (large.hasBegun() || !isOrdered(large)) {
            return false;
        }
        for (OutboundMessage other : active) {
            if (other.id() - large.id() < 0 && other.lane() == large.lane() && isOrdered(other)
                    && other.next() != OutboundMessage.NONE) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOrdered(OutboundMessage large) {
        return large.isBulk() || large.totalBytes() >= ORDERED_BYTES;
    }

    private int partsUnderWay() {
        int parts = 0;
        for (OutboundMessage large : active) {
            parts += large.underWay();
        }
        return parts;
    }
}
