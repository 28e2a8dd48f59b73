package io.kadmos.http.batch;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.http.Admission;
import io.kadmos.http.LineReader;
import io.kadmos.http.Operations;
import io.kadmos.http.Operations.Underway;
import io.kadmos.http.access.KeyAccess;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Reads the lines of a batch, checks each as a request of its own, and has its operation begin in turn: when all but
 * {@value #MAX_BEGUN} of the answers before it are taken, and the operation before it on the same key has ended. It
 * never waits for the client to take an answer: a client may send everything before it reads. For one thread.
 */
final class BatchOperationReader {

    /**
     * Enough to share turns of the event loop and syncs of the disk; few enough that a batch leaves most of the places
     * of the gateway to others.
     */
    static final int MAX_BEGUN = 64;

    /** What a line takes besides its bytes until its answer is taken: its key, its futures, or its problem. */
    private static final int LINE_OVERHEAD_BYTES = 1024;
    private static final String REST_UNDONE = "this line and all later lines were not applied";
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    private final LineReader lines;
    private final BatchLimits limits;
    private final Parts parts;
    private final Operations operations;
    private final KeyAccess.Client client;
    /** When the client has taken the answers to the latest lines, each at the number of its line modulo the size. */
    private final CompletableFuture<?>[] taken = new CompletableFuture<?>[MAX_BEGUN];
    /** The ends of the latest operations on keys, as far as they are still to come, and some more. */
    private final Map<Key, CompletableFuture<?>> latest = new HashMap<>();
    private int count;
    private boolean isOver;

    /** What all batches of a node share. */
    @Component
    record Parts(BatchOperationParser parser, BatchResultFormat format, Admission admission) {}

    BatchOperationReader(LineReader lines, BatchLimits limits, Parts parts, Operations operations,
            KeyAccess.Client client) {
        this.lines = lines;
        this.limits = limits;
        this.parts = parts;
        this.operations = operations;
        this.client = client;
        Arrays.fill(taken, NOW);
    }

    /** Waits for the next line; the answer to it comes later. Null at the end of the batch. */
    @Nullable Reply next() {
        if (isOver) {
            return null;
        }
        Reply reply = read();
        if (reply != null) {
            taken[count % MAX_BEGUN] = reply.taken();
            count++;
            if (count % MAX_BEGUN == 0) {
                latest.values().removeIf(CompletableFuture::isDone);
            }
        }
        return reply;
    }

    private @Nullable Reply read() {
        BatchOperation order;
        try {
            order = lines.next(parts.parser()::parse);
            if (order == null) {
                return null;
            }
            parts.admission().reserve(order.valueBytes());
        } catch (Problem problem) {
            return hold(0, () -> counted(() -> refusal("PUT", problem))); // the line may have been a write
        }
        return hold(order.valueBytes(), () -> counted(() -> begin(order)));
    }

    /**
     * Keeps room for a line, whose bytes have theirs already, until its operation has ended and its answer is taken: so
     * long its value may be in memory. Without room the batch ends here.
     */
    private Reply hold(int lineBytes, Supplier<Reply> begun) {
        Admission admission = parts.admission();
        int overhead = admission.tryReserve(LINE_OVERHEAD_BYTES) ? LINE_OVERHEAD_BYTES : 0;
        CompletableFuture<?> over = NOW;
        try {
            if (overhead == 0) {
                isOver = true;
                return refusal("PUT", new Problem(Kind.NOT_APPLIED, "this node's memory budget for client data is"
                        + " exhausted; " + REST_UNDONE).with("retryable", true));
            }
            Reply reply = begun.get();
            over = reply.over();
            return reply;
        } finally {
            var _ = over.thenRun(() -> admission.release(overhead + lineBytes));
        }
    }

    /** Counts a line against the limits of the batch and the client, then handles it. */
    private Reply counted(Supplier<Reply> handler) {
        try {
            if (count == limits.operations() || lines.bytes() > limits.bytes()) {
                isOver = true;
                throw limits.exceeded(REST_UNDONE);
            }
            client.count();
            return handler.get();
        } catch (Problem problem) {
            return refusal("PUT", problem);
        }
    }

    private Reply begin(BatchOperation order) {
        try {
            client.require(order.method(), order.key());
        } catch (Problem problem) {
            return refusal(order.method(), problem);
        }
        CompletableFuture<?> turn = CompletableFuture.allOf(taken[count % MAX_BEGUN],
                latest.getOrDefault(order.key(), NOW));
        Reply reply = switch (order) {
            case BatchOperation.Get get -> read(get, turn);
            case BatchOperation.Write write -> write(write, turn);
        };
        latest.put(order.key(), reply.outcome());
        return reply;
    }

    private Reply read(BatchOperation.Get order, CompletableFuture<?> turn) {
        CompletableFuture<?> next = taken[(count + MAX_BEGUN - 1) % MAX_BEGUN];
        Underway<ReadOutcome> reading = operations.begin(order.key(), parts.admission(), turn, next);
        long line = lines.number();
        BatchResultFormat format = parts.format();
        return Reply.to(reading, out -> format.write(line, order, () -> format.members(reading.await()), out));
    }

    private Reply write(BatchOperation.Write order, CompletableFuture<?> turn) {
        Underway<WriteOutcome> writing = operations.begin(order.key(), order.mutation(), parts.admission(), turn);
        long line = lines.number();
        BatchResultFormat format = parts.format();
        return Reply.to(writing, out -> format.write(line, order, () -> format.members(order, writing.await()), out));
    }

    private Reply refusal(String method, Problem problem) {
        return Reply.refusal(parts.format().refusal(lines.number(), method, problem));
    }
}
