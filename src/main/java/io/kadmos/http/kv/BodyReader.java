package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;

import io.kadmos.dht.record.Bytes;
import io.kadmos.http.Admission;
import io.kadmos.http.ArrivingBytes;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Reads a request body within a size limit and 30 seconds. A body whose Content-Length is too large is not read. Memory
 * is reserved and allocated as bytes arrive. Thread-safe; blocks.
 */
public final class BodyReader {

    /** Bounds the time from the first to the last byte. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final int maxBytes;
    private final Admission admission;

    public BodyReader(int maxBytes, Admission admission) {
        this.maxBytes = maxBytes;
        this.admission = admission;
    }

    /**
     * Reads the whole body. The caller must release its bytes from the {@link Admission}.
     *
     * @throws Problem if the body is too large, too slow or malformed, does not match its digests, or exceeds the
     *     memory budget
     */
    public Bytes read(HttpServletRequest request) {
        long announced = request.getContentLengthLong();
        if (announced > maxBytes) {
            throw tooLarge(maxBytes).with("size", announced);
        }
        BodyDigests digests = new BodyDigests(request);
        ArrivingBytes body = new ArrivingBytes(announced >= 0 ? (int) announced : maxBytes + 1, admission);
        boolean complete = false;
        try {
            fill(body, request.getInputStream());
            if (body.length() > maxBytes) {
                throw tooLarge(maxBytes);
            }
            if (body.length() < announced) {
                throw new IOException("the body ended early");
            }
            Bytes bytes = Bytes.wrap(body.complete());
            digests.update(bytes.array(), 0, bytes.length());
            digests.verify();
            complete = true;
            return bytes;
        } catch (SocketTimeoutException e) {
            throw tooSlow();
        } catch (IOException e) {
            throw new Problem(Kind.BAD_REQUEST, "the request body is truncated or malformed");
        } finally {
            if (!complete) {
                body.discard();
            }
        }
    }

    private static void fill(ArrivingBytes body, InputStream in) throws IOException {
        long startNanos = System.nanoTime();
        int read = 0;
        while (read >= 0 && body.ensureCapacity()) {
            read = body.readFrom(in);
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                throw tooSlow();
            }
        }
    }

    /** The problem of a value with more bytes than it may have. */
    public static Problem tooLarge(int maxBytes) {
        return new Problem(Kind.VALUE_TOO_LARGE, "a value must be at most " + maxBytes + " bytes").with("limit",
                maxBytes);
    }

    private static Problem tooSlow() {
        return new Problem(Kind.BAD_REQUEST, "the request body must arrive within " + TIMEOUT.toSeconds() + " seconds");
    }
}
