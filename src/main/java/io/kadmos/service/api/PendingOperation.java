package io.kadmos.service.api;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.problem.Problem;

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

    /**
     * The same operation, which reports its result or its problem once. If it is closed without having been awaited,
     * it reports when it has finished, unless it never started.
     */
    public PendingOperation<T> reporting(Consumer<T> succeeded, Consumer<Problem> failed) {
        AtomicBoolean isTaken = new AtomicBoolean();
        return new PendingOperation<>(running, () -> {
            isTaken.set(true);
            try {
                T value = await();
                succeeded.accept(value);
                return value;
            } catch (Problem problem) {
                failed.accept(problem);
                throw problem;
            }
        }, () -> {
            release.run();
            if (!isTaken.getAndSet(true)) {
                var _ = running.whenCompleteAsync((_, failure) -> reportLate(failure, succeeded, failed),
                        Thread::startVirtualThread);
            }
        });
    }

    private void reportLate(@Nullable Throwable failure, Consumer<T> succeeded, Consumer<Problem> failed) {
        try {
            if (failure == null || !(failure.getCause() instanceof CancellationException)) {
                succeeded.accept(await());
            }
        } catch (Problem problem) {
            failed.accept(problem);
        }
    }

    @Override
    public void close() {
        release.run();
    }
}
