package io.kadmos.dht.channel;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Coalesces the frames sent to a peer within one event loop turn, so that they share datagrams. The first frame of a
 * turn schedules a flush, which runs after the tasks that are already queued. A full outbox is sent immediately.
 */
final class Outboxes {

    /** Maximum number of open outboxes, about 1 MiB. At the limit, all outboxes are flushed early. */
    static final int MAX_OPEN = 1_024;
    /** Maximum number of empty outboxes kept for reuse. */
    private static final int MAX_SPARE = 64;

    private final int capacityBytes;
    private final EventLoop loop;
    private final Consumer<Outbox> sender;
    private final Map<Contact, Outbox> open = new LinkedHashMap<>();
    private final Deque<Outbox> spare = new ArrayDeque<>();
    private @Nullable Outbox single;
    private boolean flushAwaited;

    /** Outboxes whose gathered frames go to {@code sender}. */
    Outboxes(int capacityBytes, EventLoop loop, Consumer<Outbox> sender) {
        this.capacityBytes = capacityBytes;
        this.loop = loop;
        this.sender = sender;
    }

    /** The buffer to which a frame of this length, at most the capacity, is appended for a peer. */
    ByteBuffer reserve(Contact to, int frameBytes) {
        return withCapacity(to, frameBytes).frames();
    }

    /** Appends an ACK for a peer. */
    void acknowledge(Contact to, Frame.Ack ack) {
        withCapacity(to, Frame.ACK_BYTES).add(ack);
    }

    private Outbox withCapacity(Contact to, int frameBytes) {
        Outbox outbox = open.get(to);
        if (outbox == null) {
            outbox = open(to);
        } else if (!outbox.hasCapacity(frameBytes)) {
            sendOutbox(outbox);
        }
        return outbox;
    }

    /** Appends a frame of any length. A frame that exceeds the capacity is sent at once, in a datagram of its own. */
    void append(Contact to, int frameBytes, Consumer<ByteBuffer> frame) {
        if (frameBytes <= capacityBytes) {
            frame.accept(reserve(to, frameBytes));
        } else {
            sendAlone(to, frameBytes, frame);
        }
    }

    /**
     * Sends a frame at once, in a datagram of its own. The peer's earlier frames leave first, because an early ACCEPT
     * that overtakes its PREPARE is declined (protocol.md R27).
     */
    void sendAlone(Contact to, int frameBytes, Consumer<ByteBuffer> frame) {
        Outbox earlier = open.get(to);
        if (earlier != null) {
            sendOutbox(earlier);
        }
        Outbox outbox = single != null && single.hasCapacity(frameBytes)
                ? single.reuseFor(to)
                : new Outbox(to, frameBytes);
        single = outbox;
        frame.accept(outbox.frames());
        sendOutbox(outbox);
    }

    /** Sends all gathered frames, in the order in which the peers were first written to. */
    void flush() {
        flushAwaited = false;
        List<Outbox> leaving = new ArrayList<>(open.values());
        open.clear();
        for (Outbox outbox : leaving) {
            sendOutbox(outbox);
            if (spare.size() < MAX_SPARE) {
                spare.push(outbox);
            }
        }
    }

    private Outbox open(Contact to) {
        if (open.size() == MAX_OPEN) {
            flush();
        }
        Outbox outbox = spare.isEmpty() ? new Outbox(to, capacityBytes) : spare.pop().reuseFor(to);
        open.put(to, outbox);
        if (!flushAwaited) {
            flushAwaited = true;
            loop.execute(this::flush);
        }
        return outbox;
    }

    private void sendOutbox(Outbox outbox) {
        if (!outbox.isEmpty()) {
            sender.accept(outbox);
            outbox.clear();
        }
    }
}
