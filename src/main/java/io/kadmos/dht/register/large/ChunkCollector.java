package io.kadmos.dht.register.large;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.gateway.RegisterClient;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.storage.UploadIndex;

/**
 * Frees the space of large values that were replaced, deleted, expired or abandoned (protocol.md L5, L6). A pass visits
 * every upload of which this node holds the upload record or a chunk, one at a time, and {@link UploadVisit} takes at
 * most one step for each. A step that fails is repeated in the next pass.
 *
 * <p>
 * The collector measures how long an upload record has been unchanged on its own monotonic clock, so a restart only
 * delays the collection. Event loop only.
 */
public final class ChunkCollector {

    /** Limits a pass to 500 uploads per second. */
    private static final Duration PACE = Duration.ofMillis(2);

    private final UploadIndex index;
    private final UploadVisit.Shared context;
    private final EventLoop loop;
    private final Duration interval;
    /** The uploads that were waiting for a step in the previous pass. */
    private Map<UploadId, Sighting> previous = new HashMap<>();
    private Map<UploadId, Sighting> current = new HashMap<>();
    private long pendingBytes;
    private long countedBytes;

    /**
     * @param version of the upload record; empty if there is none
     * @param since the uptime at which this node first saw that version
     */
    private record Sighting(Optional<Version> version, Duration since) {}

    /** A collector that is idle until {@link #start}. */
    public ChunkCollector(ReplicaContext replica, RegisterClient registers, LargeValueSettings settings) {
        this.index = replica.rows().uploads();
        this.context = new UploadVisit.Shared(replica, registers, settings, this);
        this.loop = registers.gateway().loop();
        this.interval = settings.collectionInterval();
    }

    /** Starts collecting, until the loop stops. */
    public void start() {
        loop.schedule(interval, () -> visitAfter(null));
    }

    /** The size of this node's chunks that belong to no value and are not deleted yet, as of the latest pass. */
    public long pendingBytes() {
        return pendingBytes;
    }

    private void visitAfter(@Nullable UploadId last) {
        index.next(last, next -> next.ifPresentOrElse(
                upload -> new UploadVisit(context, upload, () -> loop.schedule(PACE, () -> visitAfter(upload))).start(),
                this::endPass));
    }

    private void endPass() {
        previous = current;
        current = new HashMap<>();
        pendingBytes = countedBytes;
        countedBytes = 0;
        start();
    }

    /** Records the version of an upload record, and returns for how long it has been unchanged. */
    Duration unchangedFor(UploadId upload, Optional<Version> version) {
        Sighting earlier = previous.get(upload);
        Sighting sighting = earlier != null && earlier.version.equals(version)
                ? earlier
                : new Sighting(version, loop.uptime());
        current.put(upload, sighting);
        return loop.uptime().minus(sighting.since);
    }

    /** Keeps what is known about an upload whose record could not be read in this pass. */
    void skipped(UploadId upload) {
        Sighting earlier = previous.get(upload);
        if (earlier != null) {
            current.put(upload, earlier);
        }
    }

    /** Counts chunks that belong to no value and remain after this pass. */
    void addPending(long bytes) {
        countedBytes += bytes;
    }
}
