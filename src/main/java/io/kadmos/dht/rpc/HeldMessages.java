package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.channel.SenderInstance;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.runtime.EventLoop;

/**
 * The messages that wait until their senders have shown their clusters (protocol.md W18). Dropping them would fail
 * calls whenever a peer changes its instance, because a large request is delivered only once. Event loop only.
 */
final class HeldMessages {

    /** As long as a handshake may take. */
    static final Duration MAX_WAIT = Duration.ofSeconds(2);
    /** Every message counts as this much larger, which also limits their number. */
    private static final int OVERHEAD_BYTES = 512;

    private final Channel channel;
    private final EventLoop loop;
    private final Deque<Held> oldestFirst = new ArrayDeque<>();
    private int bytes;

    /** A decoded message, with its sender and its encoded length. */
    record Received(Contact from, SenderInstance instance, Envelope envelope, int bytes) {}

    private record Held(Received message, Duration since) {}

    HeldMessages(Channel channel, EventLoop loop) {
        this.channel = channel;
        this.loop = loop;
    }

    /** Returns false if there is no space. Half of it is reserved for validated addresses (protocol.md W15). */
    boolean add(Received message) {
        dropExpired();
        int limit = channel.sendingBytes() / (channel.isUnverified(message.from().endpoint()) ? 2 : 1);
        if (bytes + size(message) > limit) {
            return false;
        }
        bytes += size(message);
        return oldestFirst.add(new Held(message, loop.uptime()));
    }

    /** Removes the messages of an instance, and returns them in the order of their arrival. */
    List<Received> release(SenderInstance instance) {
        dropExpired();
        List<Received> released = oldestFirst.stream().map(Held::message)
                .filter(message -> message.instance().equals(instance)).toList();
        oldestFirst.removeIf(held -> held.message().instance().equals(instance));
        released.forEach(message -> bytes -= size(message));
        return released;
    }

    private void dropExpired() {
        while (!oldestFirst.isEmpty() && loop.uptime().minus(oldestFirst.getFirst().since()).compareTo(MAX_WAIT) > 0) {
            bytes -= size(oldestFirst.removeFirst().message());
        }
    }

    private static int size(Received message) {
        return message.bytes() + OVERHEAD_BYTES;
    }
}
