package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.BulkInputStream;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Content;

/**
 * A request body that checks itself while it is read: its progress, and at its end its length and digests. A
 * reader that reaches the end has therefore received a complete, verified body. Every failure is a {@link Problem}. Not
 * thread-safe; blocks.
 */
public final class RequestBody extends BulkInputStream {

    /** A client must transfer this much within each {@link #TIMEOUT}, so that a trickle cannot hold memory forever. */
    static final int PROGRESS_BYTES = 16 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpServletRequest request;
    private final BodyDigests digests;
    private long received;
    private long receivedAtRenewal;
    /** The time spent waiting for the client since the last renewal. */
    private long waitedNanos;
    private @Nullable Problem ifEmpty;
    private boolean hasEnded;

    /**
     * Reads nothing yet.
     *
     * @throws Problem if a digest is malformed
     */
    public RequestBody(HttpServletRequest request) {
        this.request = request;
        this.digests = new BodyDigests(request);
    }

    /** The body as a value to store. Reading it throws {@code ifEmpty}, if that is given and the body is empty. */
    public static Content content(HttpServletRequest request, @Nullable Problem ifEmpty) {
        String contentType = RequestHeaders.contentType(request);
        String contentEncoding = RequestHeaders.contentEncoding(request);
        BodyRules.requireLength(request);
        RequestBody body = new RequestBody(request);
        body.ifEmpty = ifEmpty;
        return new Content(contentType, contentEncoding, request.getContentLengthLong(), body);
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        long startNanos = System.nanoTime();
        int count = hasEnded || received == request.getContentLengthLong() ? -1 : receive(into, offset, length);
        if (count < 0) {
            end();
            return count;
        }
        received += count;
        waitedNanos += System.nanoTime() - startNanos;
        digests.update(into, offset, count);
        if (received - receivedAtRenewal >= PROGRESS_BYTES) {
            waitedNanos = 0;
            receivedAtRenewal = received;
            ServedConnection.renewal(request).run();
        } else if (waitedNanos > TIMEOUT.toNanos()) {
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
            if (received == 0 && ifEmpty != null) {
                throw ifEmpty;
            }
        }
    }

    private static Problem truncated() {
        return new Problem(Kind.BAD_REQUEST, "the request body is truncated or malformed");
    }

    private static Problem tooSlow() {
        return new Problem(Kind.BAD_REQUEST, "each " + (PROGRESS_BYTES >> 10) + " KiB of the request body must arrive"
                + " within " + TIMEOUT.toSeconds() + " seconds");
    }
}
