package io.kadmos.http.following;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;

import io.kadmos.dht.register.Followed;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.http.Admission;
import io.kadmos.http.access.ClientNetwork;
import io.kadmos.http.access.KeyAccess;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.http.problem.Problem;

/**
 * Sends changes to one client as they happen. One virtual thread writes; any thread may end the stream.
 */
final class KeyStream implements SubscriberQuota.Client, EventStreamWriter.Source {

    private static final Logger LOG = LoggerFactory.getLogger(KeyStream.class);
    /** So many changes are sent at a time. */
    private static final int BATCH = 16;
    /** After this long without an event the client is sent its position: proxies close idle connections at 60 s. */
    private static final long HEARTBEAT_NANOS = Duration.ofSeconds(20).toNanos();
    /** How often an idle stream checks whether its client has disconnected. */
    private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Parts parts;
    private final Followed keys;
    private final boolean hasValues;
    private final KeyAccess.Client client;
    private final List<String> readable;

    private final SubscriberBuffer telling;
    private boolean isReset;
    private volatile @Nullable EventStreamWriter writer;

    /** What all streams share. */
    @Component
    record Parts(Follows follows, @Qualifier("streamingFollowers") SubscriberQuota followers, Messages messages,
            Admission room, FollowListener listener) {}

    /**
     * A stream that has not begun.
     *
     * @param readable what the client may read; the stream ends when that is no longer so
     */
    KeyStream(Parts parts, Followed keys, boolean hasValues, KeyAccess.Client client, List<String> readable) {
        this.parts = parts;
        this.keys = keys;
        this.hasValues = hasValues;
        this.client = client;
        this.readable = readable;
        this.telling = new SubscriberBuffer(parts.room(), parts.listener()::folded);
    }

    /** Begins to hear of changes, and waits until none is missed. @throws Problem if that cannot be, or not in time */
    void begin(long since, Duration deadline) {
        telling.begin(parts.follows(), keys, since);
        telling.awaitLive(deadline);
    }

    /** Makes the stream begin with a {@code reset} event. Must be called before the stream is written. */
    void announceReset() {
        isReset = true;
    }

    @Override
    public ClientNetwork network() {
        return client.network();
    }

    @Override
    public void writeTo(EventStreamWriter out) throws IOException, InterruptedException {
        writer = out;
        long position = telling.position();
        out.write(isReset ? parts.messages().reset(position) : parts.messages().greeting(position));
        try {
            sendChanges(out);
        } catch (Problem e) {
            LOG.debug("ending a change stream: {}", e.getMessage());
        }
    }

    private void sendChanges(EventStreamWriter out) throws IOException, InterruptedException {
        long writtenNanos = System.nanoTime();
        while (true) {
            telling.awaitPending(nextPollNanos());
            List<KeyChange> changes = telling.take(hasValues ? 1 : BATCH);
            if (!changes.isEmpty()) {
                send(out, changes);
                writtenNanos = System.nanoTime();
            } else if (telling.hasEnded() || out.hasClientLeft()) {
                return;
            } else if (System.nanoTime() - writtenNanos >= HEARTBEAT_NANOS) {
                requireRights();
                out.write(parts.messages().position(telling.position()));
                writtenNanos = System.nanoTime();
            }
        }
    }

    /** All streams poll at the same moment, which saves most of the cost of waking their threads. */
    private static long nextPollNanos() {
        long now = System.nanoTime();
        return now - Math.floorMod(now, POLL_NANOS) + POLL_NANOS;
    }

    private void send(EventStreamWriter out, List<KeyChange> changes) throws IOException, InterruptedException {
        requireRights();
        boolean isTold = true;
        if (hasValues) {
            isTold = parts.messages().sendWithValue(changes.getFirst(), out);
        } else {
            out.write(parts.messages().of(changes));
        }
        telling.sent(changes.getLast());
        if (isTold) {
            changes.forEach(change -> parts.listener().told(change.kind()));
        } else {
            parts.listener().folded();
        }
    }

    /** The client may read what it could read at the beginning. @throws Problem if it may not, or may read more */
    private void requireRights() {
        if (!client.readable().equals(readable)) {
            throw new Problem(Problem.Kind.FORBIDDEN, "the permissions of the token have changed");
        }
    }

    @Override
    public void letGo() {
        telling.end();
        EventStreamWriter out = writer;
        if (out != null) {
            out.close(); // also ends a write that is waiting for a slow client
        }
    }

    @Override
    public void ended() {
        telling.end();
        parts.followers().leave(this);
    }
}
