package io.kadmos.dht.channel;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

import io.kadmos.dht.channel.Frame.Ack;
import io.kadmos.dht.channel.Frame.Part;
import io.kadmos.dht.id.Id;

/**
 * Reassembles incoming large messages (protocol.md W7). Their number is limited per peer, and their total size per node
 * (protocol.md W10). A message that makes no progress for the idle time is discarded. Times are uptime in nanoseconds.
 */
final class InboundMessages {

    /** Maximum number of incomplete long messages per peer: twice as many as it sends of both kinds of traffic. */
    static final int MAX_PER_PEER = 4 * OutboundQueue.MAX_ACTIVE;
    static final int MAX_SHORT_PER_PEER = 2 * OutboundQueue.MAX_ACTIVE_SHORT;
    /** Maximum number of incomplete messages across all peers, regardless of size. */
    static final int MAX_OPEN = 1_024;
    /** How many completed messages are remembered, so that a late duplicate part does not restart reassembly. */
    static final int MAX_FINISHED = 4_096;

    private final int maxBytes;
    private final long idleNanos;
    /** The message that has waited longest for a part comes first. */
    private final Map<Key, InboundMessage> open = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Key, Boolean> finished = new LruMap<>(MAX_FINISHED);
    private int bytes;

    InboundMessages(ChannelSettings settings) {
        this.maxBytes = settings.reassemblyBytes();
        this.idleNanos = settings.largeMessageIdle().toNanos();
    }

    Arrival accept(Id from, Part part, long nowNanos) {
        Key key = new Key(from, part.messageId());
        if (finished.containsKey(key)) {
            return new Arrival.Acknowledged(new Ack(part.messageId(), part.count(), 0));
        }
        InboundMessage large = open.get(key);
        if (large == null) {
            if (!hasCapacity(from, part.totalBytes())) {
                return Arrival.NoCapacity.INSTANCE;
            }
            large = new InboundMessage(part);
            open.put(key, large);
            bytes += part.totalBytes();
        } else if (!large.fits(part)) {
            return Arrival.Contradictory.INSTANCE;
        }
        boolean shouldAcknowledge = large.accept(part, nowNanos);
        if (large.isComplete()) {
            remove(key);
            finished.put(key, true);
            return new Arrival.Completed(large.ack(), large.message());
        }
        return shouldAcknowledge ? new Arrival.Acknowledged(large.ack()) : Arrival.Kept.INSTANCE;
    }

    /** See {@link Channel#lastPartNanos}. */
    OptionalLong lastPartNanos(Id from, Predicate<ByteBuffer> firstPart) {
        return open.entrySet().stream().filter(each -> each.getKey().peer().equals(from)).map(Map.Entry::getValue)
                .filter(large -> large.hasFirstPart() && firstPart.test(large.message()))
                .mapToLong(InboundMessage::lastPartNanos).max();
    }

    /** Discards a message that its sender aborted. */
    void abandon(Id from, long messageId) {
        remove(new Key(from, messageId));
    }

    /** Discards idle messages. Returns the uptime of the next check, or {@link Long#MAX_VALUE} if none is open. */
    long reap(long nowNanos) {
        while (!open.isEmpty()) {
            Map.Entry<Key, InboundMessage> idlest = open.entrySet().iterator().next();
            long dueNanos = idlest.getValue().lastPartNanos() + idleNanos;
            if (dueNanos > nowNanos) {
                return dueNanos;
            }
            remove(idlest.getKey());
        }
        return Long.MAX_VALUE;
    }

    /** The memory that unfinished messages take, in bytes. */
    int bytes() {
        return bytes;
    }

    void close() {
        open.clear();
        finished.clear();
        bytes = 0;
    }

    private boolean hasCapacity(Id from, int totalBytes) {
        boolean isShort = OutboundQueue.isShort(totalBytes);
        int limit = isShort ? MAX_SHORT_PER_PEER : MAX_PER_PEER;
        return open.size() < MAX_OPEN && bytes + totalBytes <= maxBytes && (open.size() < limit
                || open.entrySet().stream().filter(each -> each.getKey().peer().equals(from)
                        && OutboundQueue.isShort(each.getValue().totalBytes()) == isShort).count() < limit);
    }

    private void remove(Key key) {
        InboundMessage large = open.remove(key);
        if (large != null) {
            bytes -= large.totalBytes();
        }
    }

    private record Key(Id peer, long messageId) {}
}
