package io.kadmos.dht.register.large;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;

import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.large.UploadVisit.Result;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Frees the space of large values that were replaced, deleted, expired or abandoned (protocol.md L5 to L7). An upload
 * is tracked from the moment at which this node accepts its record, replaces its manifest or hears that it is dead,
 * until it turns out to be live or is gone. Each {@link UploadVisit} takes one step and says when the next one is due,
 * so the work depends on the garbage and not on the data. {@link UploadScan} finds what a restart has forgotten.
 *
 * <p>
 * Clients cannot outrun the collector, because new uploads wait while it {@link #isBehind}. Event loop only.
 */
public final class ChunkCollector {

    private static final int CONCURRENT_VISITS = 32;
    /** From this number of overdue visits on, new uploads wait. */
    private static final int MAX_BACKLOG = 64;
    /** Limits memory. From half of this number on, garbage is freed as if space were short. */
    private static final int MAX_TRACKED = 16_384;
    /** The longest pause after failed visits, in turns. */
    private static final int MAX_RETRY_TURNS = 8;

    private final UploadVisit.Shared context;
    private final UploadScan scan;
    private final EventLoop loop;
    private final Duration turn;
    private final Map<UploadId, Entry> tracked = new LinkedHashMap<>();
    private final SequencedSet<Entry> due = new LinkedHashSet<>();
    private int running;
    private long garbageBytes;
    private boolean isUrgent;

    /** The schedule of one upload. */
    private static final class Entry {

        private final TrackedUpload upload;
        private EventLoop.Timer timer = () -> {};
        private boolean isBeingVisited;
        private boolean hasChanged;
        private long garbageBytes;

        Entry(TrackedUpload upload) {
            this.upload = upload;
        }
    }

    /** A collector that is idle until {@link #start}. */
    public ChunkCollector(ReplicaContext replica, RegisterClient registers, LargeValueSettings settings,
            ActiveDownloads downloads) {
        this.context = new UploadVisit.Shared(replica, registers, settings, downloads, () -> isUrgent);
        this.scan = new UploadScan(replica.rows().uploads(), registers.gateway(), settings, this::examine);
        this.loop = registers.gateway().loop();
        this.turn = settings.turn();
    }

    /** Starts collecting, until the loop stops. */
    public void start() {
        context.replica().rows().onUploadChange(this::changed);
        context.downloads().onAnnouncement(this::changed);
        scan.start();
        watchSpace();
    }

    /** The size of this node's chunks that belong to no value and are not deleted yet. */
    public long garbageBytes() {
        return garbageBytes;
    }

    /** Whether some upload needs a step that has failed repeatedly. */
    public boolean isFailing() {
        return tracked.values().stream().anyMatch(entry -> entry.upload.failures() >= MAX_RETRY_TURNS);
    }

    /** Whether garbage arises faster than it is collected. */
    boolean isBehind() {
        return due.size() > MAX_BACKLOG;
    }

    private void watchSpace() {
        boolean wasUrgent = isUrgent;
        isUrgent = context.registers().gateway().members().space().isShort() || tracked.size() > MAX_TRACKED / 2;
        if (isUrgent && !wasUrgent) {
            tracked.values().stream().filter(entry -> entry.upload.isDead()).forEach(this::enqueue);
        }
        loop.schedule(turn.dividedBy(4), this::watchSpace);
    }

    private void changed(UploadId upload) {
        if (tracked.size() < MAX_TRACKED || tracked.containsKey(upload)) {
            enqueue(tracked.computeIfAbsent(upload, _ -> new Entry(new TrackedUpload(upload, false))));
        }
    }

    /** Visits an upload for the scan, and tracks it only if it needs another step. Reports whether that succeeded. */
    private void examine(UploadId id, Consumer<Boolean> done) {
        if (tracked.containsKey(id)) {
            done.accept(true);
            return;
        }
        Entry entry = new Entry(new TrackedUpload(id, !scan.hasCompletedAPass()));
        new UploadVisit(context, entry.upload, result -> {
            if (result instanceof Result.Again && tracked.size() < MAX_TRACKED
                    && tracked.putIfAbsent(id, entry) == null) {
                visited(entry, result);
            }
            done.accept(!(result instanceof Result.Failed));
        }).start();
    }

    private void enqueue(Entry entry) {
        entry.timer.cancel();
        entry.hasChanged = true;
        if (!entry.isBeingVisited && due.add(entry)) {
            loop.execute(this::visitNext);
        }
    }

    private void visitNext() {
        if (running == CONCURRENT_VISITS || due.isEmpty()) {
            return;
        }
        Entry entry = due.removeFirst();
        running++;
        entry.isBeingVisited = true;
        entry.hasChanged = false;
        new UploadVisit(context, entry.upload, result -> {
            running--;
            entry.isBeingVisited = false;
            visited(entry, result);
            loop.execute(this::visitNext);
        }).start();
    }

    private void visited(Entry entry, Result result) {
        entry.upload.visited(result);
        switch (result) {
            case Result.Failed() ->
                visitAfter(entry, turn.multipliedBy(Math.min(entry.upload.failures(), MAX_RETRY_TURNS)));
            case Result.Again(var pause, long bytes) -> {
                count(entry, bytes);
                visitAfter(entry, entry.hasChanged ? Duration.ZERO : pause);
            }
            case Result.Finished() when entry.hasChanged -> enqueue(entry);
            case Result.Finished() -> {
                count(entry, 0);
                tracked.remove(entry.upload.id());
            }
        }
    }

    private void visitAfter(Entry entry, Duration pause) {
        entry.timer = loop.schedule(pause, () -> enqueue(entry));
    }

    private void count(Entry entry, long bytes) {
        garbageBytes += bytes - entry.garbageBytes;
        entry.garbageBytes = bytes;
    }
}
