package io.kadmos.http.events;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.Principal;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.problem.Problem;

/**
 * Writes cluster events to one subscriber: a snapshot, then events, and a comment after two idle seconds so that both
 * sides notice a disconnect. A reconnecting subscriber always starts with a new snapshot. Ends if the subscriber is too
 * slow or the node shuts down. Blocks its thread.
 */
final class EventStream implements EventStreamWriter.Source {

    static final Duration HEARTBEAT = Duration.ofSeconds(2);
    /** Events within this time go out together: a slot seldom moves alone. */
    private static final Duration GATHERING = Duration.ofMillis(200);

    /** The client's reconnection delay. A node takes a few seconds to restart. */
    private static final Duration RETRY = Duration.ofSeconds(3);
    /** Messages are collected up to about this size for one write. */
    private static final int WRITE_BYTES = 8 << 10;

    private final JsonMapper json;
    private final EventBuffer buffer;
    private final EventFeed feed;
    private final EventMessage snapshot;
    private final Principal principal;
    /** Distinguishes the message IDs of this stream from those of the subscriber's other streams. */
    private final long beganMillis = System.currentTimeMillis();
    private long messages;

    EventStream(JsonMapper json, EventFeed feed, EventBuffer buffer, EventMessage snapshot, Principal principal) {
        this.principal = principal;
        this.json = json;
        this.feed = feed;
        this.buffer = buffer;
        this.snapshot = snapshot;
    }

    /** Writes until the buffer is closed. */
    @Override
    public void writeTo(EventStreamWriter writer) throws IOException, InterruptedException {
        buffer.onClose(writer::close); // also ends a write that is waiting for a slow client
        writer.write(ascii("retry: " + RETRY.toMillis() + "\n"));
        write(List.of(snapshot), writer);
        while (!buffer.isClosed() && isAllowed()) {
            List<NodeEvent> events = buffer.take(HEARTBEAT);
            if (events.isEmpty()) {
                writer.write(ascii(":\n\n"));
            } else {
                write(EventMessage.of(events), writer);
                Thread.sleep(GATHERING);
            }
        }
    }

    private boolean isAllowed() {
        try {
            return principal.mayMonitor();
        } catch (Problem _) { // expired or revoked, which the subscriber learns when it reconnects
            return false;
        }
    }

    @Override
    public void ended() {
        feed.leave(buffer);
    }

    private void write(List<EventMessage> batch, EventStreamWriter writer) throws IOException, InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (EventMessage message : batch) {
            if (out.size() >= WRITE_BYTES) {
                writer.write(out.toByteArray());
                out.reset();
            }
            messages++;
            out.writeBytes(ascii("id: " + beganMillis + "-" + messages + "\nevent: " + message.name() + "\ndata: "));
            out.writeBytes(json.writeValueAsBytes(message.content()));
            out.writeBytes(ascii("\n\n"));
        }
        writer.write(out.toByteArray());
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
