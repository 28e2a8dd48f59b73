package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

import io.kadmos.dht.record.Bytes;
import io.kadmos.http.Admission;
import io.kadmos.http.ArrivingBytes;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * A request body that checks itself while it is read: its size, its progress, and at its end its length and digests. A
 * reader that reaches the end has therefore received a complete, verified body. Every failure is a {@link Problem}. Not
 * thread-safe; blocks.
 */
final class RequestBody extends InputStream {

    /** A client must transfer this much within each {@link #TIMEOUT}, so that a trickle cannot hold memory forever. */
    static final int PROGRESS_BYTES = 16 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpServletRequest request;
    private final long maxBytes;
    private final Supplier<Problem> tooLarge;
    private final Admission budget;
    private final BodyDigests digests;
    /** Bytes that {@link #readIfAtMost} has taken from the connection but not returned. Reserved in the budget. */
    private ByteBuffer readAhead = ByteBuffer.allocate(0);
    private long received;
    private long receivedAtRenewal;
    private long renewedNanos = System.nanoTime();
    private boolean hasEnded;

    /** Reads nothing yet. @throws Problem if the Content-Length is too large or a digest is malformed */
    RequestBody(HttpServletRequest request, long maxBytes, Supplier<Problem> tooLarge, Admission budget) {
        if (request.getContentLengthLong() > maxBytes) {
            throw tooLarge.get().with("size", request.getContentLengthLong());
        }
        this.request = request;
        this.maxBytes = maxBytes;
        this.tooLarge = tooLarge;
        this.budget = budget;
        this.digests = new BodyDigests(request);
    }

    /**
     * Returns the whole body if it has at most {@code most} bytes. The caller must then release them from the budget.
     * Otherwise this stream still delivers the body from its first byte, and must be closed.
     */
    Optional<Bytes> readIfAtMost(int most) {
        long announced = request.getContentLengthLong();
        if (announced > most) {
            return Optional.empty();
        }
        ArrivingBytes arriving = new ArrivingBytes(announced >= 0 ? (int) announced : most + 1, budget);
        byte[] bytes = null;
        try {
            while (!hasEnded && arriving.ensureCapacity()) {
                arriving.readFrom(this);
            }
            if (arriving.length() <= most) {
                end();
            }
            bytes = arriving.complete();
        } catch (IOException e) {
            throw truncated();
        } finally {
            if (bytes == null) {
                arriving.discard();
            }
        }
        if (bytes.length <= most) {
            return Optional.of(Bytes.wrap(bytes));
        }
        readAhead = ByteBuffer.wrap(bytes);
        return Optional.empty();
    }

    /** Restarts the time limit, because the client has made progress or was waiting for the node. */
    void renew() {
        renewedNanos = System.nanoTime();
        receivedAtRenewal = received;
        ServedConnection.renewal(request).run();
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (readAhead.hasRemaining()) {
            int count = Math.min(length, readAhead.remaining());
            if (!readAhead.get(into, offset, count).hasRemaining()) {
                close();
            }
            return count;
        }
        int count = hasEnded ? -1 : receive(into, offset, length);
        if (count < 0) {
            end();
            return count;
        }
        received += count;
        if (received > maxBytes) {
            throw tooLarge.get();
        }
        digests.update(into, offset, count);
        if (received - receivedAtRenewal >= PROGRESS_BYTES) {
            renew();
        } else if (System.nanoTime() - renewedNanos > TIMEOUT.toNanos()) {
            throw tooSlow();
        }
        return count;
    }

    private int receive(byte[] into, int offset, int length) {
        try {
            return request.getInputStream().read(into, offset, length);
        } catch (SocketTimeoutException e) {
            throw tooSlow();
        } catch (IOException e) {
            throw truncated();
        }
    }

    private void end() {
        if (!hasEnded) {
            hasEnded = true;
            if (received < request.getContentLengthLong()) {
                throw truncated();
            }
            digests.verify();
        }
    }

    /** Releases the bytes that were read ahead. The connection stays open. */
    @Override
    public void close() {
        budget.release(readAhead.capacity());
        readAhead = ByteBuffer.allocate(0);
    }

    private static Problem truncated() {
        return new Problem(Kind.BAD_REQUEST, "the request body is truncated or malformed");
    }

    private static Problem tooSlow() {
        return new Problem(Kind.BAD_REQUEST, "each " + (PROGRESS_BYTES >> 10) + " KiB of the request body must arrive"
                + " within " + TIMEOUT.toSeconds() + " seconds");
    }
}
