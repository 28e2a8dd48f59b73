package io.kadmos.http.batch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;

import io.kadmos.service.limits.MemoryBudget;

/**
 * Holds a response back until the request body has been read. Once a response begins, nginx stops sending the body, and
 * Traefik and Caddy drop a part of it. Short results are buffered, so that a batch of writes proceeds and frees its
 * memory meanwhile. When the buffer is full, the writer waits. For one thread.
 */
final class HeldOutput extends OutputStream {

    /** Enough for the results of a thousand writes. */
    private static final int MAX_BYTES = 256 << 10;

    private final OutputStream out;
    private final CountDownLatch bodyRead;
    private final MemoryBudget budget;
    private ByteArrayOutputStream held = new ByteArrayOutputStream();

    HeldOutput(OutputStream out, CountDownLatch bodyRead, MemoryBudget budget) {
        this.out = out;
        this.bodyRead = bodyRead;
        this.budget = budget;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[]{(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        if (bodyRead.getCount() > 0 && held.size() + length <= MAX_BYTES && budget.tryReserve(length)) {
            held.write(from, offset, length);
        } else {
            release();
            out.write(from, offset, length);
        }
    }

    @Override
    public void flush() throws IOException {
        if (bodyRead.getCount() == 0) {
            release();
            out.flush();
        }
    }

    /** Waits until the request body has been read, and passes the buffer on. */
    void release() throws IOException {
        try {
            bodyRead.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request body took too long");
        }
        if (held.size() > 0) {
            held.writeTo(out);
            close();
        }
    }

    /** Discards the buffer; the underlying stream stays open. */
    @Override
    public void close() {
        budget.release(held.size());
        held = new ByteArrayOutputStream();
    }
}
