package io.kadmos.http.batch;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Writes the results of a batch in line order while a second thread reads further lines. Results that are ready are
 * flushed together, and none waits for a later one. Not thread-safe.
 */
final class BatchResponse {

    private final BatchOperationReader orders;
    private final Client client;
    /** Bounded by the number of lines. An empty element marks the end. */
    private final BlockingQueue<Optional<Reply>> replies = new LinkedBlockingQueue<>();
    private int results;
    private boolean isFlushed = true;

    BatchResponse(BatchOperationReader orders, Client client) {
        this.orders = orders;
        this.client = client;
    }

    /** The connection to the client. */
    interface Client {

        /** Restarts the time limits after progress. Called from two threads. */
        void renew();

        /** Closes the connection, so that an interrupt releases a thread that is blocked on it. */
        void close();
    }

    /**
     * Reads the whole batch before any result is sent.
     *
     * @throws io.kadmos.problem.Problem if the batch exceeds a limit
     */
    void readAll() throws IOException {
        orders.readAllAndStart(client::renew).forEach(reply -> replies.add(Optional.of(reply)));
    }

    /** The number of results written. */
    int results() {
        return results;
    }

    /**
     * Writes all results.
     *
     * @throws IOException if the client has disconnected; running operations continue, and no others start
     */
    void writeResults(OutputStream out) throws IOException {
        try (ExecutorService reader = Executors.newVirtualThreadPerTaskExecutor()) {
            boolean isComplete = false;
            try {
                Future<?> reading = reader.submit(this::read);
                writeInOrder(out);
                reading.get();
                isComplete = true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the client exceeded the time limit");
            } catch (ExecutionException e) {
                throw new IllegalStateException("the lines could not be read", e.getCause());
            } finally {
                if (!isComplete) {
                    client.close();
                    reader.shutdownNow();
                }
            }
        } finally {
            replies.forEach(reply -> reply.ifPresent(Reply::abandon));
        }
    }

    private void read() {
        try {
            for (Reply reply = orders.next(); reply != null; reply = orders.next()) {
                client.renew();
                replies.add(Optional.of(reply));
            }
        } finally {
            replies.add(Optional.empty());
        }
    }

    private void writeInOrder(OutputStream out) throws IOException, InterruptedException {
        for (Optional<Reply> next = next(out); next.isPresent(); next = next(out)) {
            writeResult(next.get(), out);
            results++;
            client.renew();
        }
    }

    private Optional<Reply> next(OutputStream out) throws IOException, InterruptedException {
        Optional<Reply> next = replies.poll();
        if (next != null) {
            return next;
        }
        flush(out);
        return replies.take();
    }

    private void writeResult(Reply reply, OutputStream out) throws IOException {
        try {
            if (!reply.outcome().isDone()) {
                flush(out);
            }
            isFlushed = false;
            reply.writeTo(out);
            reply.take();
        } finally {
            reply.abandon(); // no effect if the result was sent
        }
    }

    /** Sends what is written before this thread waits. */
    private void flush(OutputStream out) throws IOException {
        if (!isFlushed) {
            out.flush();
            isFlushed = true;
        }
    }
}
