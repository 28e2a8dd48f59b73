package io.kadmos.service.api;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** An operation that is running or waiting to start. Closing it releases the memory of its result, now or later. */
public final class PendingOperation<T> implements AutoCloseable {

    private final CompletableFuture<?> running;
    private final Supplier<T> result;
    private final Runnable release;

    public PendingOperation(CompletableFuture<?> running, Supplier<T> result, Runnable release) {
        this.running = running;
        this.result = result;
        this.release = release;
    }

    /** Completes normally when the operation has finished or cannot start. */
    public CompletableFuture<?> end() {
        return running.handle((_, _) -> true); // dependents must not keep the value in memory
    }

    /** Waits for the result, at most for the deadline. @throws Problem if the operation failed */
    public T await() {
        return result.get();
    }

    public <U> PendingOperation<U> map(Function<T, U> function) {
        return new PendingOperation<>(running, () -> function.apply(await()), release);
    }

    @Override
    public void close() {
        release.run();
    }
}
