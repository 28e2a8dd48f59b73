package io.kadmos.http.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.ClientNetwork;
import io.kadmos.dht.event.NodeEvent;

/**
 * Buffers at most {@value #MAX_EVENTS} events for one subscriber of {@code /cluster/events}, and closes on overflow.
 * One thread takes events; any thread may call the other methods.
 */
public final class EventBuffer {

    /** Twice the events when all 4096 slots of a node become active at once. */
    public static final int MAX_EVENTS = 8_192;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final BlockingQueue<NodeEvent> events = new ArrayBlockingQueue<>(MAX_EVENTS);
    private final ClientNetwork client;
    private final CompletableFuture<@Nullable Void> closing = new CompletableFuture<>();

    /** An empty buffer of a client. */
    EventBuffer(ClientNetwork client) {
        this.client = client;
    }

    ClientNetwork client() {
        return client;
    }

    /** Adds an event, or closes the buffer if it is full. */
    void offer(NodeEvent event) {
        if (!isClosed() && !events.offer(event)) {
            close();
        }
    }

    /** Closes the buffer: no further event enters it. */
    void close() {
        closing.complete(null);
    }

    /** Runs an action when the buffer closes, on a new thread because the event loop may close it. */
    void onClose(Runnable action) {
        var _ = closing.thenRun(() -> Thread.startVirtualThread(action));
    }

    /** Whether the buffer is closed. */
    boolean isClosed() {
        return closing.isDone();
    }

    /** Removes all events, waiting for one if necessary. Empty after a timeout or if the buffer is closed. */
    List<NodeEvent> take(Duration timeout) throws InterruptedException {
        List<NodeEvent> taken = new ArrayList<>();
        long deadline = System.nanoTime() + timeout.toNanos();
        long left = timeout.toNanos();
        while (!isClosed() && taken.isEmpty() && left >= 0) {
            NodeEvent first = events.poll(Math.min(left, POLL_NANOS), TimeUnit.NANOSECONDS);
            if (first != null) {
                taken.add(first);
                events.drainTo(taken);
            }
            left = deadline - System.nanoTime();
        }
        return taken;
    }
}
