package io.kadmos.http.batch;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

import io.kadmos.access.ClientNetwork;
import io.kadmos.http.access.RequestAudit;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.Exchange;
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
        MemoryBudget budget = parts.admission().newAccount();
        LineReader lines = new LineReader(request.getInputStream(), parts.parser().maxLineBytes(), budget,
                System::nanoTime);
        BatchOperationReader orders = new BatchOperationReader(lines, budget, limits,
                parts.below(ProxyPrefix.of(request)), new BatchOperationReader.Sender(exchange.requester(),
                        ClientNetwork.of(request.getRemoteAddr()), !isShort, begun));
        BatchResponse batch = new BatchResponse(orders, client(request));
        if (mayRespondDuringBody(request)) {
            orders.startAtOnce();
        } else {
            batch.readAll();
        }
        RequestAudit.add(request, Map.of("outcome", "unknown")); // a batch has a line of its own only if it breaks off
        response.setContentType(CONTENT_TYPE);
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Accel-Buffering", "no"); // nginx would hold results back until its buffer is full
        boolean isComplete = false;
        try {
            isComplete = spools.send(request, response, out -> {
                batch.writeResults(out);
                return !orders.exceedsLimit();
            });
            if (!isComplete) { // the status has been sent, so only a failed transfer can report the limit
                response.flushBuffer();
                ServedConnection.abortResponse(request);
            }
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
     * Whether operations may run while lines still arrive, which only a chunked batch asks for. After a result, Go's
     * HTTP/1 server discards a part of the body, and passes on the rest. Traefik and Caddy are recognized by
     * X-Forwarded-Host, because HAProxy, which is safe, also sends X-Forwarded-For, and Tomcat can remove that header.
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

    private static BatchResponse.Client client(HttpServletRequest request) {
        Runnable renewal = ServedConnection.renewal(request);
        return new BatchResponse.Client() {

            @Override
            public void renew() {
                renewal.run();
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
