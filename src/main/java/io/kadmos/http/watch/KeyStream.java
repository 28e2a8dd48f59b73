package io.kadmos.http.watch;

import java.io.ByteArrayOutputStream;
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
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.common.EventSources;
import io.kadmos.http.common.KeyView;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.problem.Problem;
import io.kadmos.service.limits.Admission;

/**
 * Streams key changes to one subscriber. One virtual thread writes; any thread may end the stream.
 *
 * <p>
 * A stream with {@code initial} subscribes first and then lists the keys, so every key is either listed in its final
 * state or reported as a change. It sends the waiting changes between the pages. Its resume position therefore stays
 * fresh, however many keys there are.
 */
final class KeyStream implements SubscriberQuota.Client, EventStreamWriter.Source {

    private static final Logger LOG = LoggerFactory.getLogger(KeyStream.class);
    /** The maximum number of changes per write. */
    static final int BATCH = 16;
    /** After this long without an event the client is sent its position, so that it can detect a silent node. */
    static final Duration HEARTBEAT = Duration.ofSeconds(4);
    /** How often an idle stream checks whether its client has disconnected. */
    private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Parts parts;
    private final Subject subject;
    private final ClientNetwork client;
    private final SubscriberBuffer buffer;
    private final ChangedValues values;
    /** Null unless the client asked for the current keys. */
    private @Nullable MirrorPosition mirror;
    private boolean isReset;
    private volatile @Nullable EventStreamWriter writer;

    /** What all streams share. */
    @Component
    record Parts(Watches follows, @Qualifier("streamingSubscribers") SubscriberQuota followers, Messages messages,
            Admission budget, WatchListener listener, Outages outages, CurrentKeys current) {}

    /**
     * What a stream reports, and to whom.
     *
     * @param readable what the client may read; the stream ends when that is no longer so
     */
    record Subject(WatchedKeys keys, boolean hasValues, Principal principal, List<String> readable) {}

    /** A stream that has not begun. */
    KeyStream(Parts parts, Subject subject, ClientNetwork client, @Nullable MirrorPosition mirror) {
        this.parts = parts;
        this.subject = subject;
        this.client = client;
        this.mirror = mirror;
        this.values = parts.messages().valuesFor(subject.principal());
        this.buffer = new SubscriberBuffer(parts.budget(), parts.listener()::folded);
    }

    /** Subscribes, and waits until the subscription is live. @throws Problem if that fails or times out */
    void begin(long since, Duration deadline) {
        buffer.begin(parts.follows(), subject.keys(), since);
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
        String id = id(buffer.position());
        out.write(isReset ? Messages.reset(id) : Messages.opening(id));
        try {
            sendCurrentKeys(out);
            sendChanges(out);
        } catch (Problem e) {
            LOG.debug("ending a change stream: {}", e.getMessage());
            if (e.kind() == Problem.Kind.NOT_APPLIED) {
                out.write(EventSources.notNow("the stream cannot advance: " + e.getMessage()));
            }
        }
    }

    private void sendCurrentKeys(EventStreamWriter out) throws IOException, InterruptedException {
        while (mirror != null && mirror.after() != null && !buffer.hasEnded()) {
            MirrorPosition before = mirror;
            String changes = parts.messages().ids().of(buffer.position());
            mirror = before.after(
                    parts.current().sendPage(subject, mirror.after(), name -> before.after(name).id(changes), out));
            values.listed();
            requirePermissions();
            if (mirror.after() == null) {
                out.write(Messages.synced(id(buffer.position())));
            } else {
                out.write(Messages.position(id(buffer.position())));
                sendWaitingChanges(out);
            }
        }
    }

    /** Sends no more than the buffer can hold, so that constant writes cannot keep the listing from ending. */
    private void sendWaitingChanges(EventStreamWriter out) throws IOException, InterruptedException {
        for (int sent = 0; sent < PendingChanges.MAX; sent += changesPerWrite()) {
            List<KeyChange> changes = buffer.take(changesPerWrite());
            if (changes.isEmpty()) {
                return;
            }
            send(out, changes);
        }
    }

    private int changesPerWrite() {
        return subject.hasValues() ? 1 : BATCH;
    }

    private String id(long position) {
        String ofChanges = parts.messages().ids().of(position);
        return mirror == null ? ofChanges : mirror.id(ofChanges);
    }

    private void sendChanges(EventStreamWriter out) throws IOException, InterruptedException {
        long writtenNanos = System.nanoTime();
        StallDetector stall = new StallDetector(buffer::receivedPosition, parts.outages(), System::nanoTime);
        while (true) {
            buffer.awaitPending(nextPollNanos());
            Optional<Outages.Outage> outage = stall.poll().filter(each -> !each.isPartial() || !isOfAnAvailableKey());
            if (outage.isPresent()) {
                out.write(EventSources.notNow("the stream cannot advance: " + outage.get().reason()
                        + "; resume on another node"));
                return;
            }
            List<KeyChange> changes = buffer.take(changesPerWrite());
            if (!changes.isEmpty()) {
                send(out, changes);
                writtenNanos = System.nanoTime();
            } else if (buffer.hasEnded() || out.hasClientLeft()) {
                return;
            } else if (System.nanoTime() - writtenNanos >= HEARTBEAT.toNanos()) {
                requirePermissions();
                out.write(Messages.position(id(buffer.position())));
                writtenNanos = System.nanoTime();
            }
        }
    }

    /** A stream of one key still receives its changes while only other slots lack a quorum. */
    private boolean isOfAnAvailableKey() {
        return subject.keys() instanceof WatchedKeys.One(var key) && parts.messages().canRead(subject.principal(), key);
    }

    /** All streams poll at the same moment, which saves most of the cost of waking their threads. */
    private static long nextPollNanos() {
        long now = System.nanoTime();
        return now - Math.floorMod(now, POLL_NANOS) + POLL_NANOS;
    }

    private void send(EventStreamWriter out, List<KeyChange> changes) throws IOException, InterruptedException {
        requirePermissions();
        boolean isSent = true;
        if (subject.hasValues()) {
            Optional<KeyChange> event = values.eventOf(changes.getFirst());
            isSent = event.isPresent();
            if (event.isPresent()) {
                sendWithValue(out, event.get());
            }
        } else {
            ByteArrayOutputStream events = new ByteArrayOutputStream();
            changes.forEach(change -> events.writeBytes(parts.messages().of(change, id(change.position()))));
            out.write(events.toByteArray());
        }
        buffer.sent(changes.getLast());
        if (isSent) {
            changes.forEach(change -> parts.listener().sent(change.kind()));
        } else {
            parts.listener().folded();
        }
    }

    /** A slow client holds the value for a long time, so the value is omitted if memory is short. */
    private void sendWithValue(EventStreamWriter out, KeyChange event) throws IOException, InterruptedException {
        Found found = event.value();
        String id = id(event.position());
        if (found == null) {
            out.write(parts.messages().of(event, id));
        } else if (found.body() != null && parts.budget().single().tryReserve(found.bytes())) {
            try {
                out.write(parts.messages().message(event.kind(), KeyView.withValue(found, found.body()), id));
            } finally {
                parts.budget().release(found.bytes());
            }
        } else {
            out.write(parts.messages().message(event.kind(), KeyView.withValue(found, null), id));
        }
    }

    /** Checks that the readable prefixes are unchanged. @throws Problem if they differ in any way */
    private void requirePermissions() {
        if (!subject.principal().readable().equals(subject.readable())) {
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
