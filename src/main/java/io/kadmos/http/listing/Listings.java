package io.kadmos.http.listing;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.http.Admission;
import io.kadmos.http.Operations;
import io.kadmos.http.Outcomes;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.Query;
import io.kadmos.http.listing.PageView.Line;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * {@code GET /kv/}: answers with a page of keys, or streams all pages as lines of JSON if the client accepts that.
 * Memory holds one page of a stream, so a slow reader slows the listing down. Callable from any thread; runs on the
 * thread of the request.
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
    private final Semaphore streams = new Semaphore(MAX_STREAMS);

    /**
     * Answers with at most so many keys and folders on a page.
     *
     * @param readable the prefixes of all keys that the client of a request may read, asked anew for each page
     */
    public Listings(int maxPageKeys, Function<HttpServletRequest, List<String>> readable, Admission admission,
            JsonMapper json) {
        this.maxPageKeys = maxPageKeys;
        this.readable = readable;
        this.admission = admission;
        this.json = json;
    }

    @Override
    public void answer(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        ListingQuery query = ListingQuery.parse(new Query(request.getQueryString()), maxPageKeys);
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
                stream(query.range(), traced, request, response);
            } finally {
                streams.release();
            }
        } else {
            throw new Problem(Kind.NOT_APPLIED, "this node streams " + MAX_STREAMS + " listings already: ask for pages")
                    .withHeader("Retry-After", "10");
        }
    }

    private void stream(KeyRange range, Operations traced, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        ServedConnection.markStream(request, true);
        response.setContentType(LINES);
        response.setHeader("X-Accel-Buffering", "no"); // nginx would hold lines back until its buffer is full
        OutputStream out = response.getOutputStream();
        try {
            KeyRange left = range;
            String next;
            do {
                next = list(new ListingQuery(left, maxPageKeys), request, traced, page -> {
                    for (Line line : PageView.lines(page)) {
                        out.write(json.writeValueAsBytes(line));
                        out.write('\n');
                    }
                    response.flushBuffer();
                });
                left = next == null ? left : left.after(next);
            } while (next != null);
        } catch (Problem problem) {
            if (!response.isCommitted()) {
                throw problem;
            }
            ServedConnection.abortResponse(request);
        }
    }

    /** Sends a page while its bytes are admitted. */
    @FunctionalInterface
    private interface Answer {

        void send(RangePage page) throws IOException;
    }

    /** Answers with a page, and returns the key or folder behind which the next one begins; null if there is none. */
    private @Nullable String list(ListingQuery query, HttpServletRequest request, Operations traced, Answer answer)
            throws IOException {
        KeyRanges ranges = KeyRanges.of(query.range(), readable.apply(request));
        return switch (traced.list(ranges, query.limit(), admission)) {
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
            case RangePage page -> {
                try {
                    answer.send(page);
                } finally {
                    admission.give(page.footprintBytes());
                }
                yield page.next();
            }
        };
    }

    private static boolean wantsLines(HttpServletRequest request) {
        return request.getMethod().equals("GET") && Collections.list(request.getHeaders("Accept")).stream()
                .flatMap(each -> Arrays.stream(each.split(",")))
                .anyMatch(type -> type.split(";", 2)[0].strip().equalsIgnoreCase(LINES));
    }
}
