package io.kadmos.http.batch;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Decides when the lines of a batch start. A line starts when the result {@value #NARROW} lines earlier has been sent.
 * A write may be up to {@value #WIDE} lines ahead, but only while results come quickly, because its deadline runs from
 * its start, and slow writes would use it up in the node's queue. Not thread-safe.
 */
final class BatchWindow {

    /** Enough to share event loop iterations and disk syncs, while leaving most admission permits to others. */
    static final int NARROW = 64;
    /** Enough writes to fill a group (protocol.md R37). */
    static final int WIDE = 256;
    /** A wide window can take four times as long as a narrow one, and must still fit into half of the deadline. */
    private static final int QUICK_DIVISOR = 2 * WIDE / NARROW;

    /** Completes when a result has been sent; indexed by the line's number modulo the size. */
    private final CompletableFuture<?>[] taken = new CompletableFuture<?>[NARROW];
    /** Completes only if a result has been sent soon after its line's turn; indexed in the same way. */
    private final CompletableFuture<?>[] quick = new CompletableFuture<?>[WIDE];
    private final long quickNanos;
    private final LongSupplier nanoTime;
    private CompletableFuture<?> latestTurn;
    private int count;

    /** @param start no line starts before this completes */
    BatchWindow(CompletableFuture<?> start, Duration deadline, LongSupplier nanoTime) {
        this.quickNanos = deadline.toNanos() / QUICK_DIVISOR;
        this.nanoTime = nanoTime;
        this.latestTurn = start;
        Arrays.fill(taken, start);
    }

    /** Completes when the next line may start, and fails if the client has disconnected. */
    CompletableFuture<?> nextTurn(boolean isWrite) {
        latestTurn = isWrite && count >= NARROW
                ? CompletableFuture.anyOf(taken[count % NARROW], quick[Math.max(NARROW - 1, count - WIDE) % WIDE])
                : taken[count % NARROW];
        return latestTurn;
    }

    /** Completes when the result of the line before the next one has been sent. */
    CompletableFuture<?> previousTaken() {
        return taken[(count + NARROW - 1) % NARROW];
    }

    /** Adds the next line, whose future completes when its result has been sent. */
    void add(CompletableFuture<?> sent) {
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        var _ = latestTurn.thenApply(_ -> nanoTime.getAsLong()).thenAcceptBoth(sent, (startNanos, _) -> {
            if (nanoTime.getAsLong() - startNanos <= quickNanos) {
                inTime.complete(true);
            }
        });
        taken[count % NARROW] = sent;
        quick[count % WIDE] = inTime;
        count++;
    }
}
