package io.kadmos.http.watch;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.common.KeyView;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.ClusterService;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.ListedValues;
import io.kadmos.service.api.Requester;

/** Formats key changes as server-sent events. Thread-safe; blocks while it reads a value. */
@Component
final class ChangeEventFormat {

    /** The client's reconnection delay. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final ClusterService cluster;
    private final KeyValueService service;
    private final JsonMapper json;
    private final SharedReads reads = new SharedReads(this::read, System::nanoTime);
    /** Cached: a node never changes its cluster. */
    private volatile @Nullable ResumeToken ids;

    ChangeEventFormat(ClusterService cluster, KeyValueService service, JsonMapper json) {
        this.cluster = cluster;
        this.service = service;
        this.json = json;
    }

    boolean isHidden(Key key) {
        return service.isHidden(key);
    }

    /** The start of a stream, which gives the client a resume position before the first event. */
    static byte[] opening(String id) {
        return ascii("retry: " + RETRY.toMillis() + "\nid: " + id + "\n\n");
    }

    /**
     * The beginning of a stream that could not resume. The event and the new ID are one message, so a client cannot
     * store the ID without receiving the event.
     */
    static byte[] reset(String id) {
        return ascii("retry: " + RETRY.toMillis() + "\nid: " + id
                + "\nevent: reset\ndata: {\"reason\":\"too-old\"}\n\n");
    }

    /** The end of the current keys. */
    static byte[] synced(String id) {
        return ascii("id: " + id + "\nevent: synced\ndata: {}\n\n");
    }

    /**
     * The event IDs of a stream that begins now.
     *
     * @throws Problem if the node has not joined a cluster yet
     */
    EventIds idsFor(WatchedKeys keys) {
        ResumeToken known = ids;
        if (known == null) {
            known = new ResumeToken(cluster.status().clusterId()
                    .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.NOT_JOINED)));
            ids = known;
        }
        return new EventIds(known, MirrorPosition.scopeOf(keys), cluster::hasNoNodeOfPreviousRelease);
    }

    /** A message that only advances the resume position. */
    static byte[] position(String id) {
        return ascii("id: " + id + "\n\n");
    }

    /** A change without its value. */
    byte[] of(KeyChange change, String id) {
        Found found = change.value();
        return message(change.kind(), found == null ? KeyView.gone(change.key()) : KeyView.of(found), id);
    }

    /** The source of values for a stream that begins now. */
    ChangedValues valuesFor(Principal principal) {
        return new ChangedValues(reads, principal);
    }

    private Optional<Found> read(Key key) {
        try (var read = service.open(Requester.NODE, key, Consistency.LINEARIZABLE)) {
            return read.get().map(value -> {
                Found found = Found.of(key, value);
                return new Found(key, found.version(), found.contentType(), found.bytes(), found.expiresAt(),
                        found.bytes() > ListedValues.MAX_VALUE_BYTES ? null : value.body());
            });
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

    /** An event about a key. */
    byte[] message(Kind kind, KeyView view, String id) {
        byte[] data = json.writeValueAsBytes(view);
        ByteArrayOutputStream out = new ByteArrayOutputStream(data.length + 64);
        out.writeBytes(ascii("id: " + id + "\nevent: " + kind.name().toLowerCase(Locale.ROOT) + "\ndata: "));
        out.writeBytes(data);
        out.writeBytes(ascii("\n\n"));
        return out.toByteArray();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
