package io.kadmos.service.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.node.ChunkSource;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.UploadHandle;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.format.BulkInputStream;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.ValueSink;
import io.kadmos.service.limits.ChunkBudget;
import io.kadmos.service.limits.ChunkBudget.Window;
import io.kadmos.service.limits.ValueLimit;

/**
 * Streams values that are too large for one record between a blocking thread and the node, in constant memory. Each
 * step has a timeout, but a stream as a whole has none. Thread-safe; blocks.
 *
 * @param freeDiskBytes supplies the bytes that this node can store before it reaches its high watermark
 */
public record LargeValues(Node node, NodeCalls calls, ValueLimit limit, ChunkBudget memory,
        LongSupplier freeDiskBytes) {

    /** Shorter than the 30 s after which a connection without progress is closed, so that the client gets the cause. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(25);
    private static final String MISSING_CHUNK = "a part of this large value is missing; if the error persists, the"
            + " part was lost in a recovery, and the value must be written again";
    private static final Logger LOG = LoggerFactory.getLogger(LargeValues.class);

    /**
     * Stores all bytes of a stream, which must have at least one, and then commits them as the value of a key. If the
     * stream throws, the key keeps its value.
     *
     * @param length -1 if unknown; the caller must then enforce the limit
     * @param commit is called after the last chunk is stored
     * @throws Problem if the upload fails
     */
    public WriteOutcome write(Requester requester, Key key, long length, InputStream in, Supplier<Commit> commit)
            throws IOException {
        if (length > limit.bytes()) {
            throw limit.exceeded();
        }
        requireSpace(length);
        Call call = requester.call(STEP_TIMEOUT);
        try (Window<Optional<NotApplied>> window = admit(requester, false); UploadHandle upload = node.upload(key)) {
            awaitStored(upload.open(call), requester, call);
            boolean hasMore = true;
            while (hasMore || !window.isEmpty()) {
                if (hasMore && window.tryGrow()) {
                    hasMore = addChunk(in, upload, window, call);
                } else {
                    awaitStored(window.remove(), requester, call);
                }
            }
            Commit last = commit.get();
            requester.requireMayWrite();
            long startNanos = System.nanoTime();
            WriteOutcome outcome = calls.await(upload.commit(last, call.until(requester.isAbandoned())),
                    STEP_TIMEOUT.plus(NodeCalls.DELIVERY_TIME),
                    () -> Outcomes.unknown(last.op(), OutcomeUnknown.Cause.TIMEOUT, false));
            calls.ended(requester, "put", Outcomes.word(outcome), System.nanoTime() - startNanos);
            return outcome;
        }
    }

    /**
     * Checks this node's share of a value.
     *
     * @throws Problem if it would not fit on the disk even without garbage
     */
    public void requireSpace(long length) {
        if (length > Math.max(0, freeDiskBytes.getAsLong())) {
            NodeStatus status = calls.await(node.status());
            NodeStatus.Peer self = status.nodes().stream().filter(NodeStatus.Peer::isSelf).findFirst().orElseThrow();
            long available = self.storage().map(StorageReport::reclaimableBytes).orElse(0L)
                    + Math.max(0, freeDiskBytes.getAsLong());
            if (length * self.slots() / status.slots().total() > available) {
                throw Outcomes.notApplied(new FailureCause.AboveWatermark(List.of(self.name())));
            }
        }
    }

    /** Returns false at the end of the stream. The buffer is not kept, so a chunk in flight is held only once. */
    private boolean addChunk(InputStream in, UploadHandle upload, Window<Optional<NotApplied>> window, Call call)
            throws IOException {
        byte[] buffer = new byte[upload.chunkBytes()];
        int length = in.readNBytes(buffer, 0, buffer.length);
        if (length > 0) {
            window.add(memory.writeInTurn(() -> upload.add(buffer, length, call)));
        }
        return length == buffer.length;
    }

    private void awaitStored(CompletableFuture<Optional<NotApplied>> step, Requester requester, Call call) {
        Optional<NotApplied> failure = calls.await(step, call);
        requester.progress().run();
        requester.permission().run();
        if (failure.isPresent()) {
            throw Outcomes.notApplied(failure.get().reason());
        }
    }

    /**
     * Passes a range of a small or large value to a sink, in one or more parts.
     *
     * @param end exclusive
     * @throws Problem if a chunk cannot be read; the sink has then received only a prefix of the range
     */
    public void read(Requester requester, Body value, int start, int end, ValueSink sink) throws IOException {
        Manifest manifest = Manifest.of(value).orElse(null);
        if (manifest == null) {
            sink.write(value.value().array(), start, end - start);
            return;
        }
        copy(new Chunks(requester, manifest, node.download(manifest), start, end), sink);
    }

    /** Like the other {@code read}, for a whole large value of a snapshot. */
    public void read(Requester requester, BackupSnapshot snapshot, Manifest manifest, ValueSink sink)
            throws IOException {
        copy(new Chunks(requester, manifest, snapshot.download(manifest), 0, manifest.length()), sink);
    }

    private static void copy(Chunks chunks, ValueSink sink) throws IOException {
        try (chunks) {
            while (chunks.advance()) {
                sink.write(chunks.current.array(), chunks.current.position(), chunks.current.remaining());
            }
        }
    }

    /**
     * A small or large value as a stream. It takes memory only when it is read, so an upload that reads it gets its own
     * memory first, and the memory that only downloads may use prevents a deadlock.
     */
    public InputStream open(Requester requester, Body value) {
        return Manifest.of(value)
                .<InputStream>map(large -> new Chunks(requester, large, node.download(large), 0, large.length()))
                .orElseGet(() -> new ByteArrayInputStream(value.value().array()));
    }

    /** The download of a range. */
    private final class Chunks extends BulkInputStream {

        private final Requester requester;
        private final ChunkSource download;
        private final int chunkBytes;
        private final int end;
        private @Nullable Window<ChunkOutcome> window;
        private ByteBuffer current = ByteBuffer.allocate(0);
        private int position;
        private int requested;

        Chunks(Requester requester, Manifest manifest, ChunkSource download, int start, int end) {
            this.requester = requester;
            this.download = download;
            this.chunkBytes = manifest.chunkBytes();
            this.end = end;
            this.position = start;
            this.requested = start / chunkBytes;
        }

        /** Replaces the current chunk with the next one. Returns false at the end, and releases the memory then. */
        boolean advance() {
            current = ByteBuffer.allocate(0);
            if (position == end) {
                release();
                return false;
            }
            if (window == null) {
                window = admit(requester, true);
            }
            Call call = requester.call(STEP_TIMEOUT);
            while (requested <= (end - 1) / chunkBytes && window.tryGrow()) {
                window.add(download.chunk(requested++, call));
            }
            ChunkOutcome.Found chunk = found(calls.await(window.remove(), call));
            requester.progress().run();
            requester.permission().run();
            int from = position % chunkBytes;
            current = ByteBuffer.wrap(chunk.bytes().array(), from, Math.min(chunk.length() - from, end - position));
            position += current.remaining();
            return true;
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            if (!current.hasRemaining() && !advance()) {
                return -1;
            }
            int count = Math.min(length, current.remaining());
            current.get(into, offset, count);
            return count;
        }

        private void release() {
            if (window != null) {
                window.close();
                window = null;
            }
        }

        @Override
        public void close() {
            release();
            download.close();
        }
    }

    /** Whether a download failed because a majority of a chunk's replicas confirmed that the chunk is absent. */
    public static boolean isMissingChunk(Problem problem) {
        return MISSING_CHUNK.equals(problem.getMessage());
    }

    private static ChunkOutcome.Found found(ChunkOutcome outcome) {
        return switch (outcome) {
            case ChunkOutcome.Found found -> found;
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
            case ChunkOutcome.Missing() -> {
                LOG.warn("a download failed because a chunk of the large value is missing");
                throw new Problem(Kind.NOT_APPLIED, MISSING_CHUNK).withHeader("Retry-After", "1");
            }
        };
    }

    private <T> Window<T> admit(Requester requester, boolean isDownload) {
        requester.progress().run();
        Window<T> window = memory.admit(requester.client(), isDownload);
        requester.progress().run();
        return window;
    }
}
