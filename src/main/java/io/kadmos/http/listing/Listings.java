package io.kadmos.http.listing;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.springframework.http.MediaType;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.http.Admission;
import io.kadmos.http.EntityTags;
import io.kadmos.http.Operations;
import io.kadmos.http.Outcomes;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.Query;
import io.kadmos.http.kv.Spools;
import io.kadmos.http.listing.PageView.Line;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * {@code GET /kv/}: returns a page of keys, or streams all pages as JSON lines if the client prefers that. A stream
 * holds one page in memory, so a slow reader slows the listing down. Thread-safe.
 */
public final class Listings implements KeyHandlers.Handler {

    /** The content type of a stream. */
    static final String LINES = "application/x-ndjson";
    /** Each holds a thread and a connection for as long as its client likes. */
    static final int MAX_STREAMS = 32;

    private final int maxPageKeys;
    private final Function<HttpServletRequest, List<String>> readable;
    private final Admission admission;
    private final JsonMapper json;
    private final Spools spools;
    private final Semaphore streams = new Semaphore(MAX_STREAMS);

    /**
     * Lists at most {@code maxPageKeys} keys and folders per page.
     *
     * @param readable the prefixes that the client of a request may read; called again for each page
     */
    public Listings(int maxPageKeys, Function<HttpServletRequest, List<String>> readable, Admission admission,
            JsonMapper json, Spools spools) {
        this.spools = spools;
        this.maxPageKeys = maxPageKeys;
        this.readable = readable;
        this.admission = admission;
        this.json = json;
    }

    @Override
    public void handle(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        Query parameters = new Query(request.getQueryString());
        ListingQuery query = ListingQuery.parse(parameters, maxPageKeys);
        EntityTags.refuseConditions(request);
        response.setHeader("Vary", "Accept");
        response.setHeader("Cache-Control", "no-store");
        if (!wantsLines(request)) {
            list(query, request, traced, page -> {
                byte[] body = json.writeValueAsBytes(PageView.of(page));
                response.setContentType("application/json");
                response.setContentLength(body.length);
                response.getOutputStream().write(body);
            });
        } else if (streams.tryAcquire()) {
            try {
                long limit = parameters.once("limit").isPresent() ? query.limit() : Long.MAX_VALUE;
                stream(query.range(), limit, traced, request, response);
            } finally {
                streams.release();
            }
        } else {
            throw new Problem(Kind.NOT_APPLIED, "this node is already streaming " + MAX_STREAMS + " listings; request"
                    + " pages instead")
                    .withHeader("Retry-After", "10");
        }
    }

    private void stream(KeyRange range, long limit, Operations traced, HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        ServedConnection.markStream(request, true);
        response.setContentType(LINES);
        response.setHeader("X-Accel-Buffering", "no"); // nginx would hold lines back until its buffer is full
        try {
            spools.send(request, response, out -> {
                writeLines(range, limit, request, traced, out);
                return true;
            });
        } catch (Problem problem) {
            if (!response.isCommitted()) {
                throw problem;
            }
            ServedConnection.abortResponse(request);
        }
    }

    private void writeLines(KeyRange range, long limit, HttpServletRequest request, Operations traced, OutputStream out)
            throws IOException {
        KeyRange rest = range;
        long left = limit;
        while (rest != null && left > 0) {
            RangePage sent = list(new ListingQuery(rest, (int) Math.min(left, maxPageKeys)), request, traced, page -> {
                for (Line line : PageView.lines(page)) {
                    out.write(json.writeValueAsBytes(line));
                    out.write('\n');
                }
                out.flush();
            });
            left -= sent.entries().size();
            String next = sent.next();
            rest = next == null ? null : rest.after(next);
        }
    }

    /** Sends a page while its bytes are admitted. */
    @FunctionalInterface
    private interface PageWriter {

        void send(RangePage page) throws IOException;
    }

    /** Sends a page and returns it. */
    private RangePage list(ListingQuery query, HttpServletRequest request, Operations traced, PageWriter writer)
            throws IOException {
        KeyRanges ranges = KeyRanges.of(query.range(), readable.apply(request));
        return switch (traced.list(ranges, query.limit(), admission)) {
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
            case RangePage page -> {
                try {
                    writer.send(page);
                } finally {
                    admission.release(page.footprintBytes());
                }
                yield page;
            }
        };
    }

    private static boolean wantsLines(HttpServletRequest request) {
        return request.getMethod().equals("GET") && AcceptedTypes.of(Collections.list(request.getHeaders("Accept")))
                .prefers(MediaType.APPLICATION_NDJSON, MediaType.APPLICATION_JSON);
    }
}
