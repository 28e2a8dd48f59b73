package io.kadmos.service.limits;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Limits the uploads and downloads of large values, so that they cannot starve other requests. Thread-safe.
 *
 * <p><b>Memory.</b> A transfer holds a {@link Window} of one to three chunks. It waits for its first chunk instead of
 * failing, because build tools send bursts and rarely retry, and never lacks memory afterwards. All transfers share one
 * pool. One reserve is only for downloads, so that stalled uploads block none. Another is for the first transfer of
 * each client, so that one token cannot block the others.
 *
 * <p><b>Writes.</b> {@link #writeInTurn} limits how many chunks are on their way to the replicas, and lowers that limit
 * while small writes are slow.
 */
public final class ChunkBudget {

    /** As many as a node with 256 MiB of heap can be sending to one peer. */
    private static final int MAX_WINDOW = 3;
    /** Shorter than the 30 s after which a connection without progress is closed. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(25);
    private static final int SHARE_OF_DOWNLOADS = 8;

    private static final int SHARE_OF_WRITES = 8;
    /**
     * A chunk write releases its permit after this time, even if it has not finished, so that a slot without a quorum
     * does not block other uploads.
     */
    private static final long MAX_TURN_MILLIS = 250;
    private static final long SLOW_WRITE_NANOS = Duration.ofMillis(10).toNanos();
    private static final long YIELD_NANOS = Duration.ofMillis(100).toNanos();

    private final int maxChunks;
    private final Semaphore writes;
    private volatile long yieldsUntilNanos = System.nanoTime();
    private final Semaphore shared;
    private final Semaphore ofDownloads;
    private final Semaphore ofFirstStreams;
    private final Map<String, Integer> streamsByClient = new ConcurrentHashMap<>();
    private final WaitQueue uploads = new WaitQueue(Integer.MAX_VALUE, ChronoUnit.YEARS.getDuration(), MAX_WAIT);
    private final WaitQueue downloads = new WaitQueue(Integer.MAX_VALUE, ChronoUnit.YEARS.getDuration(), MAX_WAIT);

    /**
     * There are two reserves, each of an eighth of {@code maxChunks}: for downloads, and for the first stream of any
     * client.
     */
    public ChunkBudget(int maxChunks) {
        this.maxChunks = maxChunks;
        this.writes = new Semaphore(Math.max(MAX_WINDOW, maxChunks / SHARE_OF_WRITES), true);
        this.shared = new Semaphore(maxChunks);
        this.ofDownloads = new Semaphore(Math.max(1, maxChunks / SHARE_OF_DOWNLOADS));
        this.ofFirstStreams = new Semaphore(Math.max(1, maxChunks / SHARE_OF_DOWNLOADS));
    }

    /** The number of shared chunks for which streams hold memory now. */
    public int chunksInMemory() {
        return maxChunks - shared.availablePermits();
    }

    /**
     * Waits for the memory of one chunk.
     *
     * @throws Problem if none becomes available
     */
    public <T> Window<T> admit(String client, boolean isDownload) {
        Window<T> window = new Window<>(client);
        boolean isFirst = streamsByClient.merge(client, 1, Integer::sum) == 1;
        if (!(isFirst && (window.take(shared) || window.take(ofFirstStreams))) && !(isDownload ? downloads : uploads)
                .await(() -> window.take(shared) || (isDownload && window.take(ofDownloads)))) {
            window.close();
            throw new Problem(Kind.NOT_APPLIED, "this node's heap allows " + maxChunks + " concurrent transfers of"
                    + " large values, and none has ended within " + MAX_WAIT.toSeconds() + " seconds")
                    .withHeader("Retry-After", "1").with("retryable", true);
        }
        return window;
    }

    /**
     * Starts the write of a chunk when only a few others are in progress. More would finish no sooner, and small writes
     * would queue behind them on the network and on the disks.
     */
    public <T> CompletableFuture<T> writeInTurn(Supplier<CompletableFuture<T>> write) {
        int weight = System.nanoTime() - yieldsUntilNanos < 0 ? MAX_WINDOW : 1;
        writes.acquireUninterruptibly(weight);
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        var _ = turn.completeOnTimeout(true, MAX_TURN_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(() -> writes.release(weight));
        CompletableFuture<T> result = write.get();
        var _ = result.whenComplete((_, _) -> turn.complete(true));
        return result;
    }

    /** Reports a small write that has just ended. While they are slow, a third as many chunks are written at once. */
    public void smallWriteEnded(long startNanos) {
        long nowNanos = System.nanoTime();
        if (nowNanos - startNanos > SLOW_WRITE_NANOS) {
            yieldsUntilNanos = nowNanos + YIELD_NANOS;
        }
    }

    /** The chunks of one stream. It holds more than one only while half of the budget is free. Not thread-safe. */
    public final class Window<T> implements AutoCloseable {

        private final Deque<CompletableFuture<T>> chunks = new ArrayDeque<>();
        private final Deque<Semaphore> held = new ArrayDeque<>();

        private final String client;

        private Window(String client) {
            this.client = client;
        }

        private boolean take(Semaphore pool) {
            return pool.tryAcquire() && held.add(pool);
        }

        private void keep(int count) {
            while (held.size() > count) {
                held.removeLast().release();
                uploads.signal();
                downloads.signal();
            }
        }

        /** Whether another chunk may be added. Always true for an empty window. */
        public boolean tryGrow() {
            int needed = chunks.size() + 1;
            boolean mayBorrow = needed <= MAX_WINDOW
                    && shared.availablePermits() + held.size() - needed >= Math.ceilDiv(maxChunks, 2);
            boolean fits = needed == 1 || (mayBorrow && (needed <= held.size() || take(shared)));
            keep(fits ? needed : chunks.size());
            return fits;
        }

        public void add(CompletableFuture<T> chunk) {
            chunks.add(chunk);
        }

        public boolean isEmpty() {
            return chunks.isEmpty();
        }

        /** Removes the oldest chunk. The caller must drop the chunk before it calls {@link #tryGrow} again. */
        public CompletableFuture<T> remove() {
            return chunks.remove();
        }

        /** Releases the memory once the node has finished with the remaining chunks. */
        @Override
        public void close() {
            streamsByClient.computeIfPresent(client, (_, count) -> count > 1 ? count - 1 : null);
            var _ = CompletableFuture.allOf(chunks.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((_, _) -> keep(0));
        }
    }
}
