package io.kadmos.http.batch;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;

import io.kadmos.http.Operations.Underway;

/** The answer to a line, which may still be to come. The thread that answers calls it, one line after the other. */
final class Reply {

    private final CompletableFuture<?> outcome;
    private final Line line;
    private final Runnable release;
    private final CompletableFuture<Boolean> taken = new CompletableFuture<>();

    /** What the client gets, without the end of the line. */
    @FunctionalInterface
    interface Line {

        /** Waits for the outcome, and writes it. */
        void writeTo(OutputStream out) throws IOException;
    }

    private Reply(CompletableFuture<?> outcome, Line line, Runnable release) {
        this.outcome = outcome;
        this.line = line;
        this.release = release;
    }

    /** The answer to an operation that has begun, or will. */
    static Reply to(Underway<?> operation, Line line) {
        return new Reply(operation.end(), line, operation::release);
    }

    /** The answer to a line for which nothing begins. */
    static Reply refusal(byte[] line) {
        return new Reply(CompletableFuture.completedFuture(true), out -> out.write(line), () -> {});
    }

    /** Completes, never with a failure, when the operation has ended: the next one on the same key may begin. */
    CompletableFuture<?> outcome() {
        return outcome;
    }

    /** Completes when the client has taken the answer, and fails if it has gone. */
    CompletableFuture<?> taken() {
        return taken;
    }

    /** Completes, never with a failure, when the operation has ended and its answer is taken or abandoned. */
    CompletableFuture<?> over() {
        return taken.handle((_, _) -> true).thenCombine(outcome, (_, _) -> true);
    }

    /** Waits for the outcome, and writes the answer. */
    void writeTo(OutputStream out) throws IOException {
        line.writeTo(out);
        out.write('\n');
    }

    /** The answer is written. */
    void take() {
        release.run();
        taken.complete(true);
    }

    /** The client has gone. If the answer is not taken yet, what waits for that does not begin any more. */
    void abandon() {
        release.run();
        taken.cancel(false);
    }
}
