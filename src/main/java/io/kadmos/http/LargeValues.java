package io.kadmos.http;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Download;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.Upload;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Streams values that are too large for one record between a blocking thread and the node, in constant memory. Streams
 * have a memory budget of their own, counted in chunks, so they cannot starve other requests. Each step has a timeout,
 * but a stream as a whole has none. Thread-safe; blocks.
 */
public final class LargeValues {

    /** Shorter than the 30 s after which a connection without progress is closed, so that the client gets the cause. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(25);
    private static final Logger LOG = LoggerFactory.getLogger(LargeValues.class);

    private final Node node;
    private final ValueLimit limit;
    private final int maxChunks;
    private final Semaphore permits;
    private final LongSupplier freeDiskBytes;

    /**
     * Streams through a node.
     *
     * @param maxChunks how many chunks all streams together may hold in memory
     * @param freeDiskBytes supplies the bytes that this node can store before it reaches its high watermark
     */
    public LargeValues(Node node, ValueLimit limit, int maxChunks, LongSupplier freeDiskBytes) {
        this.node = node;
        this.limit = limit;
        this.maxChunks = maxChunks;
        this.permits = new Semaphore(maxChunks, true);
        this.freeDiskBytes = freeDiskBytes;
    }

    public ValueLimit limit() {
        return limit;
    }

    /** The number of chunks for which streams hold memory now. */
    public int chunksInMemory() {
        return maxChunks - permits.availablePermits();
    }

    /** Checks this node's share of a value. @throws Problem if it would not fit on the disk even without garbage */
    public void requireSpace(long length, Operations traced) {
        if (length > Math.max(0, freeDiskBytes.getAsLong())) {
            NodeStatus status = traced.status();
            NodeStatus.Peer self = status.nodes().stream().filter(NodeStatus.Peer::isSelf).findFirst().orElseThrow();
            long available = self.storage().map(StorageReport::reclaimableBytes).orElse(0L)
                    + Math.max(0, freeDiskBytes.getAsLong());
            if (length * self.slots() / status.slots().total() > available) {
                throw Outcomes.notApplied(NotApplied.Reason.STORAGE_FULL);
            }
        }
    }

    /**
     * Stores all bytes of a stream, which must have at least one, and then commits them as the value of a key. If the
     * stream throws, the key keeps its value. The caller must enforce the {@link #limit}.
     *
     * @param commit is called after the last chunk is stored
     * @param progress runs after each wait for the node
     * @throws Problem if the upload fails
     */
    public WriteOutcome write(Key key, InputStream in, Supplier<Commit> commit, Operations traced,
            Runnable progress) throws IOException {
        Call call = traced.callWithin(STEP_TIMEOUT);
        try (ChunkWindow<Optional<NotApplied>> window = admit(progress); Upload upload = node.upload(key)) {
            awaitStored(upload.open(call), traced, progress);
            boolean hasMore = true;
            while (hasMore || !window.isEmpty()) {
                if (hasMore && window.tryGrow()) {
                    hasMore = addChunk(in, upload, window, call);
                } else {
                    awaitStored(window.remove(), traced, progress);
                }
            }
            return traced.commit(upload, commit.get(), call);
        }
    }

    /** Returns false at the end of the stream. The buffer is not kept, so a chunk in flight is held only once. */
    private static boolean addChunk(InputStream in, Upload upload, ChunkWindow<Optional<NotApplied>> window, Call call)
            throws IOException {
        byte[] buffer = new byte[upload.chunkBytes()];
        int length = in.readNBytes(buffer, 0, buffer.length);
        if (length > 0) {
            window.add(upload.add(buffer, length, call));
        }
        return length == buffer.length;
    }

    private static void awaitStored(CompletableFuture<Optional<NotApplied>> step, Operations traced,
            Runnable progress) {
        Optional<NotApplied> failure = traced.awaitStep(step, STEP_TIMEOUT);
        progress.run();
        if (failure.isPresent()) {
            throw Outcomes.notApplied(failure.get().reason());
        }
    }

    /** Receives consecutive parts of a value. */
    @FunctionalInterface
    public interface Sink {

        /** Consumes bytes, without keeping the array. */
        void write(byte[] bytes, int offset, int length) throws IOException;
    }

    /**
     * Passes a non-empty range of a large value to a sink, chunk by chunk.
     *
     * @param end exclusive
     * @param progress runs after each wait for the node
     * @throws Problem if a chunk cannot be read; the sink has then received only a prefix of the range
     */
    public void read(Manifest manifest, int start, int end, Sink sink, Operations traced, Runnable progress)
            throws IOException {
        Call call = traced.callWithin(STEP_TIMEOUT);
        int last = (end - 1) / manifest.chunkBytes();
        int requested = start / manifest.chunkBytes();
        try (Download download = node.download(manifest); ChunkWindow<ChunkOutcome> window = admit(progress)) {
            for (int index = requested; index <= last; index++) {
                while (requested <= last && window.tryGrow()) {
                    window.add(download.chunk(requested++, call));
                }
                ChunkOutcome.Found chunk = found(traced.awaitStep(window.remove(), STEP_TIMEOUT));
                progress.run();
                int position = index * manifest.chunkBytes();
                int from = Math.max(0, start - position);
                sink.write(chunk.bytes().array(), from, Math.min(chunk.length(), end - position) - from);
            }
        }
    }

    private static ChunkOutcome.Found found(ChunkOutcome outcome) {
        return switch (outcome) {
            case ChunkOutcome.Found found -> found;
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
            case ChunkOutcome.Missing() -> {
                LOG.warn("a download failed because a chunk of the large value is missing");
                throw new Problem(Kind.NOT_APPLIED, "a part of this large value is missing; if the error persists, the"
                        + " part was lost in a recovery, and the value must be written again")
                        .withHeader("Retry-After", "1");
            }
        };
    }

    /** Waits for a permit instead of failing at once, because build tools send bursts and rarely retry. */
    private <T> ChunkWindow<T> admit(Runnable progress) {
        progress.run();
        try {
            if (!permits.tryAcquire(STEP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new Problem(Kind.NOT_APPLIED, "this node's heap allows " + maxChunks + " concurrent transfers of"
                        + " large values, and none has ended within " + STEP_TIMEOUT.toSeconds() + " seconds")
                        .withHeader("Retry-After", "1").with("retryable", true);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Outcomes.notApplied(NotApplied.Reason.CLOSED);
        }
        progress.run();
        return new ChunkWindow<>(permits, maxChunks);
    }
}
