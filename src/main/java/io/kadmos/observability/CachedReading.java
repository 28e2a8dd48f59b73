package io.kadmos.observability;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the node's measurements for callers that read them one after another. Queries the event loop at most once a
 * second, however many callers there are. Thread-safe; blocks for at most one second.
 */
public final class CachedReading<T> {

    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    /** How long a scrape waits for a busy loop before it reports no values. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<CompletableFuture<T>> source;
    private final LongSupplier nanoTime;
    private @Nullable T latest;
    private long takenNanos;

    /** Creates a cache that measures its age with a clock such as {@link System#nanoTime}. */
    public CachedReading(Supplier<CompletableFuture<T>> source, LongSupplier nanoTime) {
        this.source = source;
        this.nanoTime = nanoTime;
        this.takenNanos = nanoTime.getAsLong() - MAX_AGE.toNanos();
    }

    /** The latest measurements; empty if the node is not running or not responding. */
    public synchronized Optional<T> latest() {
        if (nanoTime.getAsLong() - takenNanos >= MAX_AGE.toNanos()) {
            latest = take();
            takenNanos = nanoTime.getAsLong();
        }
        return Optional.ofNullable(latest);
    }

    private @Nullable T take() {
        try {
            return source.get().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }
}
