package io.kadmos.service.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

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

    /**
     * Waits for the result, at most for the deadline.
     *
     * @throws Problem if the operation failed
     */
    public T await() {
        return result.get();
    }

    public <U> PendingOperation<U> map(Function<T, U> function) {
        return new PendingOperation<>(running, () -> function.apply(await()), release);
    }

    /** The same operation, whose dependents do not run on the event loop. */
    public PendingOperation<T> endingOnOwnThread() {
        return new PendingOperation<>(running.whenCompleteAsync((_, _) -> {}, Thread::startVirtualThread), result,
                release);
    }

    /** The same operation, with another action to run when it is closed. */
    public PendingOperation<T> onClose(Runnable action) {
        return new PendingOperation<>(running, result, () -> {
            action.run();
            release.run();
        });
    }

    /** The operation that a function starts when {@code turn} completes. It never starts if {@code turn} fails. */
    public static <T> PendingOperation<T> after(CompletableFuture<?> turn, Supplier<PendingOperation<T>> start) {
        CompletableFuture<PendingOperation<T>> started = turn.thenApply(_ -> start.get());
        return new PendingOperation<>(started.thenCompose(PendingOperation::end), () -> join(started).await(), () -> {
            var _ = started.thenAccept(PendingOperation::close);
        });
    }

    /**
     * The result of a future whose steps all have timeouts.
     *
     * @throws Problem if it has failed with one
     */
    public static <T> T join(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof Problem problem ? problem : e;
        }
    }

    /**
     * The same operation, which reports its result or its problem once, as soon as it has one. A client that does not
     * read its results therefore cannot delay the report. An operation that never starts is not reported.
     */
    public PendingOperation<T> reporting(Consumer<T> succeeded, Consumer<Problem> failed) {
        AtomicBoolean isTaken = new AtomicBoolean();
        CompletableFuture<T> reported = new CompletableFuture<>();
        Runnable report = () -> {
            if (!isTaken.getAndSet(true)) {
                report(reported, succeeded, failed);
            }
        };
        return new PendingOperation<>(running.whenComplete((_, _) -> report.run()), () -> {
            report.run();
            return join(reported);
        }, release);
    }

    private void report(CompletableFuture<T> reported, Consumer<T> succeeded, Consumer<Problem> failed) {
        try {
            T value = await();
            succeeded.accept(value);
            reported.complete(value);
        } catch (Problem problem) {
            failed.accept(problem);
            reported.completeExceptionally(problem);
        } catch (RuntimeException e) {
            reported.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        release.run();
    }
}
