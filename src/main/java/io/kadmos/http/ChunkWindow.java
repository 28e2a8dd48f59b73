package io.kadmos.http;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * The chunks that one upload or download holds in memory. The window always has a permit for one chunk, so an admitted
 * stream never fails for lack of memory. It takes more permits only while at least half of the node's permits are free.
 * Not thread-safe.
 *
 * @param <T> the result of storing or reading a chunk
 */
final class ChunkWindow<T> implements AutoCloseable {

    /** As many as a node with 256 MiB of heap can be sending to one peer. */
    private static final int MAX_CHUNKS = 3;

    private final Semaphore permits;
    private final int keptFree;
    private final Deque<CompletableFuture<T>> chunks = new ArrayDeque<>();
    private int held = 1;

    /** Takes over one permit, which the caller has acquired. */
    ChunkWindow(Semaphore permits, int total) {
        this.permits = permits;
        this.keptFree = Math.ceilDiv(total, 2);
    }

    /** Whether another chunk may be held in addition to those in the window. Always true for an empty window. */
    boolean tryGrow() {
        int needed = chunks.size() + 1;
        boolean mayBorrow = permits.availablePermits() + held - needed >= keptFree && needed <= MAX_CHUNKS;
        if (needed > held && mayBorrow && permits.tryAcquire()) {
            held++;
        }
        boolean fits = needed == 1 || (needed <= held && mayBorrow);
        int kept = fits ? needed : chunks.size();
        permits.release(held - kept);
        held = kept;
        return fits;
    }

    void add(CompletableFuture<T> chunk) {
        chunks.add(chunk);
    }

    boolean isEmpty() {
        return chunks.isEmpty();
    }

    /** Removes the oldest chunk. The caller must drop the chunk before it calls {@link #tryGrow} again. */
    CompletableFuture<T> remove() {
        return chunks.remove();
    }

    /** Releases the permits once the node has finished with the remaining chunks. */
    @Override
    public void close() {
        int released = held;
        var _ = CompletableFuture.allOf(chunks.toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, _) -> permits.release(released));
    }
}
