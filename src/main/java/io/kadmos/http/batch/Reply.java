package io.kadmos.http.batch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;

import io.kadmos.service.api.PendingOperation;

/** The pending result of one batch line. Used by the thread that writes the response. */
final class Reply {

    private final CompletableFuture<?> outcome;
    private final Line line;
    private final Runnable release;
    private final boolean isRead;
    private final CompletableFuture<Boolean> taken = new CompletableFuture<>();

    /** What the client gets, without the end of the line. */
    @FunctionalInterface
    interface Line {

        /** Waits for the outcome, and writes it. */
        void writeTo(OutputStream out) throws IOException;
    }

    private Reply(CompletableFuture<?> outcome, Line line, Runnable release, boolean isRead) {
        this.outcome = outcome;
        this.line = line;
        this.release = release;
        this.isRead = isRead;
    }

    /** The result of a running or scheduled read. */
    static Reply toRead(PendingOperation<?> operation, Line line) {
        return new Reply(operation.end(), line, operation::close, true);
    }

    /** The result of a running or scheduled write. */
    static Reply toWrite(PendingOperation<?> operation, Line line) {
        return new Reply(operation.end(), line, operation::close, false);
    }

    /** The result of a rejected line. */
    static Reply refusal(byte[] line) {
        return new Reply(CompletableFuture.completedFuture(true), out -> out.write(line), () -> {}, false);
    }

    /** Whether the result may contain a value, and so may be large. */
    boolean isRead() {
        return isRead;
    }

    /** Waits for the outcome, and returns a reply that holds nothing but the text of the result. */
    Reply finish() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        line.writeTo(text);
        take();
        return new Reply(CompletableFuture.completedFuture(true), text::writeTo, () -> {}, false);
    }

    /** Completes, never with a failure, when the operation has ended: the next one on the same key may begin. */
    CompletableFuture<?> outcome() {
        return outcome;
    }

    /** Completes when the result has been sent, and fails if the client has disconnected. */
    CompletableFuture<?> taken() {
        return taken;
    }

    /** Completes normally when the operation has finished and its result is sent or abandoned. */
    CompletableFuture<?> over() {
        return taken.handle((_, _) -> true).thenCombine(outcome, (_, _) -> true);
    }

    /** Waits for the outcome, and writes the result. */
    void writeTo(OutputStream out) throws IOException {
        line.writeTo(out);
        out.write('\n');
    }

    /** Marks the result as sent. */
    void take() {
        release.run();
        taken.complete(true);
    }

    /** Abandons an unsent result, so that operations waiting for it never start. */
    void abandon() {
        release.run();
        taken.cancel(false);
    }
}
