package io.kadmos.service.limits;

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
 * Caches a reading of the node for callers that poll it. Queries the event loop at most once per maximum age, however
 * many callers there are. Thread-safe; blocks for at most the timeout.
 */
public final class CachedReading<T> {

    private final Supplier<CompletableFuture<T>> source;
    private final LongSupplier nanoTime;
    private final Duration maxAge;
    private final Duration timeout;
    private @Nullable T latest;
    private long takenNanos;

    /** A cache for metrics, which are one second old at most, and absent if the loop is busy for that long. */
    public CachedReading(Supplier<CompletableFuture<T>> source, LongSupplier nanoTime) {
        this(source, nanoTime, Duration.ofSeconds(1), Duration.ofSeconds(1));
    }

    /** Creates a cache that measures its age with a clock such as {@link System#nanoTime}. */
    public CachedReading(Supplier<CompletableFuture<T>> source, LongSupplier nanoTime, Duration maxAge,
            Duration timeout) {
        this.maxAge = maxAge;
        this.timeout = timeout;
        this.source = source;
        this.nanoTime = nanoTime;
        this.takenNanos = nanoTime.getAsLong() - maxAge.toNanos();
    }

    /** The latest reading; empty if the node is not running or not responding. */
    public synchronized Optional<T> latest() {
        if (nanoTime.getAsLong() - takenNanos >= maxAge.toNanos()) {
            latest = take();
            takenNanos = nanoTime.getAsLong();
        }
        return Optional.ofNullable(latest);
    }

    private @Nullable T take() {
        try {
            return source.get().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }
}
