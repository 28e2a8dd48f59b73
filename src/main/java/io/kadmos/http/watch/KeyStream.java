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
import io.kadmos.dht.register.ResumePoint;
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
 * state or reported as a change. It sends waiting changes between the pages, so its resume position stays fresh however
 * many keys there are. It sends at most as many as a page has keys, and spends at most a third of its time on them, so
 * the listing advances however many writes there are.
 */
final class KeyStream implements SubscriberQuota.Client, EventStreamWriter.Source {

    private static final Logger LOG = LoggerFactory.getLogger(KeyStream.class);
    /** The maximum number of changes that are taken at once. Without values, they are sent in one write. */
    static final int BATCH = 64;
    /** After this long without an event the client is sent its position, so that it can detect a silent node. */
    static final Duration HEARTBEAT = Duration.ofSeconds(4);
    /** How often an idle stream checks whether its client has disconnected. */
    private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Parts parts;
    private final Subject subject;
    private final ClientNetwork client;
    private final SubscriberBuffer buffer;
    private final ChangedValues values;
    private final EventIds ids;
    private final StallDetector stall;
    /** Null unless the client asked for the current keys. */
    private @Nullable MirrorPosition mirror;
    /** The time that changes may take before the next page; negative if they took too long. */
    private long changesNanos;
    private boolean isReset;
    private volatile @Nullable EventStreamWriter writer;

    /** What all streams share. */
    @Component
    record Parts(Watches follows, @Qualifier("streamingSubscribers") SubscriberQuota followers,
            ChangeEventFormat messages, Admission budget, WatchListener listener, Outages outages,
            CurrentKeys current) {}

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
        this.ids = parts.messages().idsFor(subject.keys());
        this.buffer = new SubscriberBuffer(parts.budget(), parts.listener()::folded);
        this.stall = new StallDetector(buffer::receivedPosition, parts.outages(), System::nanoTime);
    }

    /**
     * Subscribes from an event ID, and waits until the subscription is live.
     *
     * @param position parsed from the ID
     * @throws Problem if that fails
     */
    void begin(long position, String id, Duration deadline) {
        buffer.begin(parts.follows(), subject.keys(), ids.resume(position, id));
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
        out.write(isReset ? ChangeEventFormat.reset(id) : ChangeEventFormat.opening(id));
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
            long beganNanos = System.nanoTime();
            MirrorPosition before = mirror;
            ResumePoint changes = buffer.position();
            mirror = before.after(parts.current().sendPage(subject, client, mirror.after(),
                    name -> ids.of(changes, before.after(name)), out));
            values.listed();
            requirePermissions();
            if (mirror.after() == null) {
                out.write(ChangeEventFormat.synced(id(buffer.position())));
            } else {
                out.write(ChangeEventFormat.position(id(buffer.position())));
                changesNanos = Math.min(changesNanos, 0) + (System.nanoTime() - beganNanos) / 2;
                sendWaitingChanges(out);
            }
        }
    }

    /** Skips no more changes than the buffer can hold, so that constant writes cannot keep the listing from ending. */
    private void sendWaitingChanges(EventStreamWriter out) throws IOException, InterruptedException {
        int sent = 0;
        for (int taken = 0; taken < PendingChanges.MAX && sent < CurrentKeys.PAGE_KEYS && changesNanos > 0;
                taken += BATCH) {
            long beganNanos = System.nanoTime();
            List<KeyChange> changes = buffer.take(Math.min(BATCH, CurrentKeys.PAGE_KEYS - sent));
            if (changes.isEmpty()) {
                return;
            }
            sent += send(out, changes);
            changesNanos -= System.nanoTime() - beganNanos;
        }
    }

    private String id(ResumePoint point) {
        return ids.of(point, mirror);
    }

    private void sendChanges(EventStreamWriter out) throws IOException, InterruptedException {
        long writtenNanos = System.nanoTime();
        while (true) {
            buffer.awaitPending(nextPollNanos());
            requireProgress();
            List<KeyChange> changes = buffer.take(BATCH);
            if (!changes.isEmpty()) {
                var _ = send(out, changes);
                writtenNanos = System.nanoTime();
            } else if (buffer.hasEnded() || out.hasClientLeft()) {
                return;
            } else if (System.nanoTime() - writtenNanos >= HEARTBEAT.toNanos()) {
                requirePermissions();
                out.write(ChangeEventFormat.position(id(buffer.position())));
                writtenNanos = System.nanoTime();
            }
        }
    }

    /**
     * Checks that no outage stalls the subscription.
     *
     * @throws Problem if one does
     */
    private void requireProgress() {
        Optional<Outages.Outage> outage = stall.poll().filter(each -> !each.isPartial() || !isOfAnAvailableKey());
        if (outage.isPresent()) {
            throw new Problem(Problem.Kind.NOT_APPLIED, outage.get().reason() + "; resume on another node");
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

    /** Sends the changes that were taken, unless they are hidden or a later page supersedes them. Returns how many. */
    private int send(EventStreamWriter out, List<KeyChange> taken) throws IOException, InterruptedException {
        List<KeyChange> changes = taken.stream()
                .filter(change -> !isSuperseded(change) && !parts.messages().isHidden(change.key())).toList();
        if (subject.hasValues()) {
            sendWithValues(out, changes);
        } else if (!changes.isEmpty()) {
            ByteArrayOutputStream events = new ByteArrayOutputStream();
            for (KeyChange change : changes) {
                events.writeBytes(parts.messages().of(change, id(change.point())));
            }
            requirePermissions();
            out.write(events.toByteArray());
            changes.forEach(change -> parts.listener().sent(change.kind()));
        }
        buffer.sent(taken.getLast());
        return changes.size();
    }

    /** A removal is always sent, because the client may have the key from an earlier stream. */
    private boolean isSuperseded(KeyChange change) {
        return change.kind() == KeyChange.Kind.PUT && mirror != null && mirror.willList(change.key());
    }

    private void sendWithValues(EventStreamWriter out, List<KeyChange> changes)
            throws IOException, InterruptedException {
        values.expect(changes);
        for (KeyChange change : changes) {
            requirePermissions();
            requireProgress(); // without a quorum, each read takes a whole deadline
            Optional<KeyChange> event = values.eventOf(change);
            if (event.isPresent()) {
                sendWithValue(out, event.get(), id(change.point()));
                parts.listener().sent(change.kind());
            } else {
                parts.listener().folded();
            }
        }
    }

    /** A slow client holds the value for a long time, so the value is omitted if memory is short. */
    private void sendWithValue(EventStreamWriter out, KeyChange event, String id)
            throws IOException, InterruptedException {
        Found found = event.value();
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

    /**
     * Checks that the readable prefixes are unchanged.
     *
     * @throws Problem if they differ in any way
     */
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
