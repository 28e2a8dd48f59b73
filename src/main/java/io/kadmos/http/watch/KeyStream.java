package io.kadmos.http.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;

import io.kadmos.access.ClientNetwork;
import io.kadmos.access.Principal;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.problem.Problem;
import io.kadmos.service.limits.Admission;

/** Streams key changes to one subscriber. One virtual thread writes; any thread may end the stream. */
final class KeyStream implements SubscriberQuota.Client, EventStreamWriter.Source {

    private static final Logger LOG = LoggerFactory.getLogger(KeyStream.class);
    /** The maximum number of changes per write. */
    private static final int BATCH = 16;
    /** After this long without an event the client is sent its position: proxies close idle connections at 60 s. */
    private static final long HEARTBEAT_NANOS = Duration.ofSeconds(20).toNanos();
    /** How often an idle stream checks whether its client has disconnected. */
    private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Parts parts;
    private final WatchedKeys keys;
    private final boolean hasValues;
    private final ClientNetwork client;
    private final Principal principal;
    private final List<String> readable;

    private final SubscriberBuffer buffer;
    private boolean isReset;
    private volatile @Nullable EventStreamWriter writer;

    /** What all streams share. */
    @Component
    record Parts(Watches follows, @Qualifier("streamingSubscribers") SubscriberQuota followers, Messages messages,
            Admission budget, WatchListener listener, Outages outages) {}

    /**
     * A stream that has not begun.
     *
     * @param readable what the client may read; the stream ends when that is no longer so
     */
    KeyStream(Parts parts, WatchedKeys keys, boolean hasValues, ClientNetwork client, Principal principal,
            List<String> readable) {
        this.parts = parts;
        this.keys = keys;
        this.hasValues = hasValues;
        this.client = client;
        this.principal = principal;
        this.readable = readable;
        this.buffer = new SubscriberBuffer(parts.budget(), parts.listener()::folded);
    }

    /** Subscribes, and waits until the subscription is live. @throws Problem if that fails or times out */
    void begin(long since, Duration deadline) {
        buffer.begin(parts.follows(), keys, since);
        buffer.awaitLive(deadline);
    }

    /** Makes the stream begin with a {@code reset} event. Must be called before the stream is written. */
    void announceReset() {
        isReset = true;
    }

    @Override
    public ClientNetwork network() {
        return client;
    }

    @Override
    public void writeTo(EventStreamWriter out) throws IOException, InterruptedException {
        writer = out;
        long position = buffer.position();
        out.write(isReset ? parts.messages().reset(position) : parts.messages().opening(position));
        try {
            sendChanges(out);
        } catch (Problem e) {
            LOG.debug("ending a change stream: {}", e.getMessage());
        }
    }

    private void sendChanges(EventStreamWriter out) throws IOException, InterruptedException {
        long writtenNanos = System.nanoTime();
        StallDetector stall = new StallDetector(buffer::receivedPosition, parts.outages(), System::nanoTime);
        while (true) {
            buffer.awaitPending(nextPollNanos());
            Optional<Outages.Outage> outage = stall.poll().filter(each -> !each.isPartial() || !isOfAnAvailableKey());
            if (outage.isPresent()) {
                out.write(Messages.notNow("the stream cannot advance: " + outage.get().reason()
                        + "; resume on another node"));
                return;
            }
            List<KeyChange> changes = buffer.take(hasValues ? 1 : BATCH);
            if (!changes.isEmpty()) {
                send(out, changes);
                writtenNanos = System.nanoTime();
            } else if (buffer.hasEnded() || out.hasClientLeft()) {
                return;
            } else if (System.nanoTime() - writtenNanos >= HEARTBEAT_NANOS) {
                requirePermissions();
                out.write(parts.messages().position(buffer.position()));
                writtenNanos = System.nanoTime();
            }
        }
    }

    /** A stream of one key still receives its changes while only other slots lack a quorum. */
    private boolean isOfAnAvailableKey() {
        return keys instanceof WatchedKeys.One(var key) && parts.messages().canRead(principal, key);
    }

    /** All streams poll at the same moment, which saves most of the cost of waking their threads. */
    private static long nextPollNanos() {
        long now = System.nanoTime();
        return now - Math.floorMod(now, POLL_NANOS) + POLL_NANOS;
    }

    private void send(EventStreamWriter out, List<KeyChange> changes) throws IOException, InterruptedException {
        requirePermissions();
        boolean isSent = true;
        if (hasValues) {
            isSent = parts.messages().sendWithValue(principal, changes.getFirst(), out);
        } else {
            out.write(parts.messages().of(changes));
        }
        buffer.sent(changes.getLast());
        if (isSent) {
            changes.forEach(change -> parts.listener().sent(change.kind()));
        } else {
            parts.listener().folded();
        }
    }

    /** Checks that the readable prefixes are unchanged. @throws Problem if they differ in any way */
    private void requirePermissions() {
        if (!principal.readable().equals(readable)) {
            throw new Problem(Problem.Kind.FORBIDDEN, "the permissions of the token have changed");
        }
    }

    @Override
    public void disconnect() {
        buffer.end();
        EventStreamWriter out = writer;
        if (out != null) {
            out.close(); // also ends a write that is waiting for a slow client
        }
    }

    @Override
    public void ended() {
        buffer.end();
        parts.followers().leave(this);
    }
}
