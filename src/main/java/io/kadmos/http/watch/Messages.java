package io.kadmos.http.watch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.KeyChange.Kind;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Read;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.ClusterService;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Reserved;

/** Formats key changes as server-sent events. Thread-safe; blocks while it reads a value. */
@Component
final class Messages {

    /** Clients must GET larger values, because each subscriber holds a whole event in memory. */
    static final int MAX_VALUE_BYTES = 64 << 10;
    /** The client's reconnection delay. */
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration LATER = Duration.ofSeconds(5);

    private final ClusterService cluster;
    private final KeyValueService service;
    private final JsonMapper json;
    /** Cached: a node never changes its cluster. */
    private volatile @Nullable ResumeToken ids;

    Messages(ClusterService cluster, KeyValueService service, JsonMapper json) {
        this.cluster = cluster;
        this.service = service;
        this.json = json;
    }

    /** The start of a stream, which gives the client a resume position before the first event. */
    byte[] opening(long position) {
        return ascii("retry: " + RETRY.toMillis() + "\n" + id(position) + "\n");
    }

    /**
     * The beginning of a stream that could not resume. The event and the new ID are one message, so a client cannot
     * store the ID without receiving the event.
     */
    byte[] reset(long position) {
        return ascii("retry: " + RETRY.toMillis() + "\n" + id(position)
                + "event: reset\ndata: {\"reason\":\"too-old\"}\n\n");
    }

    /** The event IDs of this node's cluster. @throws Problem if the node has not joined a cluster yet */
    ResumeToken ids() {
        ResumeToken known = ids;
        if (known == null) {
            known = new ResumeToken(cluster.status().clusterId()
                    .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.NOT_JOINED)));
            ids = known;
        }
        return known;
    }

    /** The last message of a stream, which makes the client reconnect later. The reason is a comment. */
    static byte[] notNow(String reason) {
        return ascii("retry: " + LATER.toMillis() + "\n: " + reason + "\n\n");
    }

    /** A message that only advances the resume position. */
    byte[] position(long position) {
        return ascii(id(position) + "\n");
    }

    /** Changes without values. */
    byte[] of(List<KeyChange> changes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        changes.forEach(change -> out.writeBytes(message(change, false)));
        return out.toByteArray();
    }

    /**
     * Reads the key and sends its current state, which may be newer than the change. Omits a value that is too large or
     * cannot be read now. Returns false and sends nothing if the key no longer exists: its next change reports whether
     * it was deleted or expired.
     */
    boolean sendWithValue(Principal principal, KeyChange change, EventStreamWriter writer)
            throws IOException, InterruptedException {
        Found found = change.value();
        if (found == null || found.bytes() > MAX_VALUE_BYTES) {
            writer.write(message(change, true));
            return true;
        }
        try (Reserved<Optional<Read.Value>> read = service.open(new Requester(principal), change.key(),
                Consistency.LINEARIZABLE)) {
            if (read.get().isPresent()) {
                writer.write(message(Kind.PUT, ChangeView.of(change.key(), read.get().get(), MAX_VALUE_BYTES),
                        change.position()));
            }
            return read.get().isPresent();
        } catch (Problem _) { // the event says that the value is omitted
            writer.write(message(change, true));
            return true;
        }
    }

    /** Reads a key, and returns whether the read succeeded. */
    boolean canRead(Principal principal, Key key) {
        try {
            service.open(new Requester(principal), key, Consistency.LINEARIZABLE).close();
            return true;
        } catch (Problem _) { // the caller ends its stream, and the client's next request gets the problem
            return false;
        }
    }

    private byte[] message(KeyChange change, boolean isValueWanted) {
        Found found = change.value();
        return message(change.kind(),
                found == null ? ChangeView.gone(change.key()) : ChangeView.of(found, isValueWanted), change.position());
    }

    private byte[] message(Kind kind, ChangeView view, long position) {
        byte[] data = json.writeValueAsBytes(view);
        ByteArrayOutputStream out = new ByteArrayOutputStream(data.length + 64);
        out.writeBytes(ascii(id(position) + "event: " + kind.name().toLowerCase(Locale.ROOT) + "\ndata: "));
        out.writeBytes(data);
        out.writeBytes(ascii("\n\n"));
        return out.toByteArray();
    }

    private String id(long position) {
        return "id: " + ids().of(position) + "\n";
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
