package io.kadmos.service.backup;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Runs tasks on virtual threads, and passes their results to a sink on the thread of the caller, in the order of the
 * tasks. Each task has a weight, and at the limit of the total weight {@link #add} waits for the oldest task, so memory
 * holds only what is in flight. For one calling thread.
 */
final class Pipeline<T> implements AutoCloseable {

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Queue<Running<T>> inFlight = new ArrayDeque<>();
    private final Sink<T> sink;
    private final boolean interruptsOnClose;
    private int freeWeight;

    private record Running<T>(Future<T> result, int weight, Runnable beforeWait) {}

    /** A pipeline with a limit on the total weight of concurrent tasks. */
    Pipeline(int maxWeight, Sink<T> sink) {
        this(maxWeight, sink, true);
    }

    private Pipeline(int maxWeight, Sink<T> sink, boolean interruptsOnClose) {
        this.freeWeight = maxWeight;
        this.sink = sink;
        this.interruptsOnClose = interruptsOnClose;
    }

    /** A pipeline that lets its tasks end when it is closed, because an interrupted write may still be applied. */
    static <T> Pipeline<T> forWrites(int maxWeight, Sink<T> sink) {
        return new Pipeline<>(maxWeight, sink, false);
    }

    /** Takes the results. */
    @FunctionalInterface
    interface Sink<T> {

        /** Takes the next result. */
        void take(T result) throws IOException;
    }

    /**
     * Starts a task of weight 1.
     *
     * @throws Problem of an earlier task
     */
    void add(Callable<T> task) throws IOException {
        add(1, task);
    }

    /**
     * Starts a task.
     *
     * @throws Problem of an earlier task
     */
    void add(int weight, Callable<T> task) throws IOException {
        add(weight, task, () -> {});
    }

    /**
     * Starts a task that waits for more input from the caller.
     *
     * @param endInput runs before the caller waits for this task, and so can provide no more input
     * @throws Problem of an earlier task
     */
    void add(int weight, Callable<T> task, Runnable endInput) throws IOException {
        reserve(weight);
        inFlight.add(new Running<>(threads.submit(task), weight, endInput));
    }

    /**
     * Queues a result of weight 1 that needs no task.
     *
     * @throws Problem of an earlier task
     */
    void addResult(T result) throws IOException {
        reserve(1);
        inFlight.add(new Running<>(CompletableFuture.completedFuture(result), 1, () -> {}));
    }

    private void reserve(int weight) throws IOException {
        while (weight > freeWeight && !inFlight.isEmpty()) {
            takeOldest();
        }
        freeWeight -= weight;
    }

    /**
     * Waits for all tasks.
     *
     * @throws Problem of one of them
     */
    void finish() throws IOException {
        inFlight.forEach(task -> task.beforeWait.run());
        while (!inFlight.isEmpty()) {
            takeOldest();
        }
    }

    /** Interrupts the tasks that are under way, unless they are {@link #forWrites writes}, and waits for their end. */
    @Override
    public void close() {
        if (interruptsOnClose) {
            threads.shutdownNow();
        }
        threads.close();
    }

    /** The problem of a thread that was interrupted; its interrupt flag stays set. */
    static Problem interrupted() {
        Thread.currentThread().interrupt();
        return new Problem(Kind.NOT_APPLIED, "this node is shutting down");
    }

    private void takeOldest() throws IOException {
        Running<T> oldest = inFlight.remove();
        freeWeight += oldest.weight;
        oldest.beforeWait.run();
        try {
            sink.take(oldest.result.get());
        } catch (InterruptedException e) {
            throw interrupted();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Problem problem) {
                throw problem;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException("a task failed", e.getCause());
        }
    }
}
