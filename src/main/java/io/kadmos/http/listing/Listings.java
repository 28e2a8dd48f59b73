package io.kadmos.http.listing;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import org.springframework.http.MediaType;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.register.RangePage;
import io.kadmos.http.EntityTags;
import io.kadmos.http.Operations;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.Query;
import io.kadmos.http.listing.PageView.Line;

/**
 * {@code GET /kv/}: returns a page of keys, or streams all pages as JSON lines if the client prefers that.
 * Thread-safe.
 */
public final class Listings implements KeyHandlers.Handler {

    /** The content type of a stream. */
    static final String LINES = "application/x-ndjson";

    private final Pages pages;
    private final JsonMapper json;

    public Listings(Pages pages, JsonMapper json) {
        this.pages = pages;
        this.json = json;
    }

    @Override
    public void handle(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        Query parameters = new Query(request.getQueryString());
        ListingQuery query = ListingQuery.parse(parameters, pages.maxKeys());
        EntityTags.refuseConditions(request);
        response.setHeader("Vary", "Accept");
        response.setHeader("Cache-Control", "no-store");
        if (!wantsLines(request)) {
            pages.send(query, request, traced, page -> {
                byte[] body = json.writeValueAsBytes(PageView.of(page));
                response.setContentType("application/json");
                response.setContentLength(body.length);
                response.getOutputStream().write(body);
            });
        } else {
            long limit = parameters.once("limit").isPresent() ? query.limit() : Long.MAX_VALUE;
            response.setContentType(LINES);
            pages.stream(request, response, out -> {
                pages.sendAll(query.range(), limit, request, traced, page -> writeLines(page, out));
                return true;
            });
        }
    }

    private void writeLines(RangePage page, OutputStream out) throws IOException {
        for (Line line : PageView.lines(page)) {
            out.write(json.writeValueAsBytes(line));
            out.write('\n');
        }
        out.flush();
    }

    private static boolean wantsLines(HttpServletRequest request) {
        return request.getMethod().equals("GET") && AcceptedTypes.of(Collections.list(request.getHeaders("Accept")))
                .prefers(MediaType.APPLICATION_NDJSON, MediaType.APPLICATION_JSON);
    }
}
