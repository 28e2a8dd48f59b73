package io.kadmos.http.batch;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

import io.kadmos.access.ClientNetwork;
import io.kadmos.http.access.RequestAudit;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.HttpEndpoint;
import io.kadmos.http.common.RequestHeaders;
import io.kadmos.http.common.Spools;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.problem.ProxyPrefix;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.limits.MemoryBudget;
import io.kadmos.service.value.LineReader;

/** Handles batch requests, {@code POST /kv/}. Thread-safe; runs on the request thread. */
@Component
public final class Batches {

    private static final Logger LOG = LoggerFactory.getLogger(Batches.class);
    private static final String CONTENT_TYPE = "application/x-ndjson";
    /** Headers that would mean nothing here, though a client counts on them. */
    private static final List<String> OF_LINES = List.of("If-Match", "If-None-Match", "If-Unmodified-Since",
            "Idempotency-Key");

    /** A batch of up to this size begins at once, because it probably has few lines. */
    private static final int SHORT_BYTES = 4 << 10;

    private final BatchLimits limits;
    private final BatchOperationReader.Parts parts;
    private final BatchListener listener;
    private final Spools spools;

    Batches(BatchLimits limits, BatchOperationReader.Parts parts, BatchListener listener,
            Spools spools) {
        this.limits = limits;
        this.parts = parts;
        this.spools = spools;
        this.listener = listener;
    }

    /** Writes the response. */
    public void handle(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        HttpServletResponse response = exchange.response();
        check(request);
        long length = request.getContentLengthLong();
        boolean isShort = length >= 0 && length <= SHORT_BYTES;
        Runnable begun = isShort ? () -> {} : parts.service().awaitTurn(exchange.requester())::close;
        RequestAudit.add(request, Map.of("outcome", "unknown")); // a batch has a line of its own only if it breaks off
        MemoryBudget budget = parts.admission().newAccount();
        LineReader lines = new LineReader(request.getInputStream(), parts.parser().maxLineBytes(), budget,
                System::nanoTime);
        CountDownLatch bodyRead = new CountDownLatch(mayRespondDuringBody(request) ? 0 : 1);
        BatchResponse batch = new BatchResponse(
                new BatchOperationReader(lines, budget, limits, parts.below(ProxyPrefix.of(request)),
                        new BatchOperationReader.Sender(exchange.requester(), ClientNetwork.of(request.getRemoteAddr()),
                                !isShort, begun),
                        refusalOfWrites(request)),
                client(request, lines, bodyRead));
        response.setContentType(CONTENT_TYPE);
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Accel-Buffering", "no"); // nginx would hold results back until its buffer is full
        boolean isComplete = false;
        try {
            isComplete = spools.send(request, response, out -> {
                try (HeldOutput held = new HeldOutput(out, bodyRead, parts.admission())) {
                    batch.writeResults(held);
                    held.release();
                }
                return true;
            });
        } catch (Problem unsent) {
            throw unsent.withDetail(unsent.getMessage() + "; the batch was applied partly or completely")
                    .with("outcome", "unknown");
        } catch (InterruptedIOException e) {
            LOG.debug("closing the connection of a batch that exceeded the time limit", e);
            ServedConnection.close(request);
        } finally {
            listener.ended(isComplete, batch.results());
        }
    }

    /**
     * Whether results may be sent while lines still arrive, which only a chunked batch asks for. Go's HTTP/1 server
     * then discards a part of the body, and passes on the rest. Traefik and Caddy are recognized by X-Forwarded-Host,
     * because HAProxy, which is safe, also sends X-Forwarded-For, and because Tomcat can remove that header.
     */
    private static boolean mayRespondDuringBody(HttpServletRequest request) {
        return request.getContentLengthLong() <= 0 && request.getHeader("X-Forwarded-Host") == null;
    }

    private void check(HttpServletRequest request) {
        if (!RequestHeaders.hasType(CONTENT_TYPE, request) || request.getHeader("Content-Encoding") != null) {
            throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "a batch must have \"Content-Type: " + CONTENT_TYPE
                    + "\", one operation per line, and no Content-Encoding").withHeader("Accept-Post", CONTENT_TYPE);
        }
        OF_LINES.stream().filter(name -> request.getHeader(name) != null).findFirst().ifPresent(name -> {
            throw new Problem(Kind.BAD_REQUEST, name + " is not supported on a batch; set it per line, with a member"
                    + " such as \"ifMatch\"");
        });
        BodyRules.requireLength(request);
        if (request.getContentLengthLong() > limits.bytes()) {
            throw limits.exceeded("no operation was applied").with("size", request.getContentLengthLong());
        }
    }

    /** The response may begin before the first write has arrived, so the batch as a whole cannot be refused for it. */
    private static @Nullable Problem refusalOfWrites(HttpServletRequest request) {
        try {
            HttpEndpoint.BATCH_WRITE.check(request);
            return null;
        } catch (Problem problem) {
            return problem;
        }
    }

    private static BatchResponse.Client client(HttpServletRequest request, LineReader lines, CountDownLatch bodyRead) {
        Runnable renewal = ServedConnection.renewal(request);
        return new BatchResponse.Client() {

            @Override
            public void renew() {
                renewal.run();
            }

            @Override
            public void linesEnded() {
                try {
                    if (bodyRead.getCount() > 0) {
                        lines.skipRest(); // of a batch that ended at a limit
                    }
                } catch (Problem problem) {
                    LOG.debug("the unused rest of a batch did not arrive: {}", problem.getMessage());
                } finally {
                    bodyRead.countDown();
                }
            }

            @Override
            public void close() {
                if (!Spools.isNeeded(request)) { // a spooled response has not begun, and can still become a problem
                    ServedConnection.close(request);
                }
            }
        };
    }
}
