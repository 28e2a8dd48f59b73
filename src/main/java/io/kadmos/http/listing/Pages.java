package io.kadmos.http.listing;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.http.Admission;
import io.kadmos.http.Operations;
import io.kadmos.http.Outcomes;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.kv.Spools;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Reads the keys that a client may read, page by page, and streams responses that consist of many pages. A stream holds
 * one page in memory, so a slow reader slows the listing down. Thread-safe.
 */
public final class Pages {

    /** Each holds a thread and a connection for as long as its client likes. */
    static final int MAX_STREAMS = 32;

    private final int maxKeys;
    private final Function<HttpServletRequest, List<String>> readable;
    private final Admission admission;
    private final Spools spools;
    private final Semaphore streams = new Semaphore(MAX_STREAMS);

    /**
     * Lists at most {@code maxKeys} keys and folders per page.
     *
     * @param readable the prefixes that the client of a request may read; called again for each page
     */
    public Pages(int maxKeys, Function<HttpServletRequest, List<String>> readable, Admission admission, Spools spools) {
        this.maxKeys = maxKeys;
        this.readable = readable;
        this.admission = admission;
        this.spools = spools;
    }

    /** Sends a page while its bytes are admitted. */
    @FunctionalInterface
    interface PageWriter {
        void send(RangePage page) throws IOException;
    }

    int maxKeys() {
        return maxKeys;
    }

    boolean isReadable(Key key, HttpServletRequest request) {
        return readable.apply(request).stream().anyMatch(key.text()::startsWith);
    }

    /** Sends a response of any length. A failure after its first byte breaks the connection. */
    void stream(HttpServletRequest request, HttpServletResponse response, Spools.Source source) throws IOException {
        if (!streams.tryAcquire()) {
            throw new Problem(Kind.NOT_APPLIED, "this node is already streaming " + MAX_STREAMS + " listings; request"
                    + " pages instead")
                    .withHeader("Retry-After", "10");
        }
        try {
            ServedConnection.markStream(request, true);
            response.setHeader("X-Accel-Buffering", "no"); // nginx would hold lines back until its buffer is full
            spools.send(request, response, source);
        } catch (Problem problem) {
            if (!response.isCommitted()) {
                throw problem;
            }
            ServedConnection.abortResponse(request);
        } finally {
            streams.release();
        }
    }

    /** Sends the pages of a range, up to {@code limit} keys and folders in total. */
    void sendAll(KeyRange range, long limit, HttpServletRequest request, Operations traced, PageWriter writer)
            throws IOException {
        KeyRange rest = range;
        long left = limit;
        while (rest != null && left > 0) {
            RangePage sent = send(new ListingQuery(rest, (int) Math.min(left, maxKeys)), request, traced, writer);
            left -= sent.entries().size();
            String next = sent.next();
            rest = next == null ? null : rest.after(next);
        }
    }

    /** Sends a page and returns it. */
    RangePage send(ListingQuery query, HttpServletRequest request, Operations traced, PageWriter writer)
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

}
