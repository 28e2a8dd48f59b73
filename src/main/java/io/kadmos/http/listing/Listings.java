package io.kadmos.http.listing;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.register.RangePage;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.ListingStreams;
import io.kadmos.http.common.Query;
import io.kadmos.http.listing.PageView.Line;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.limits.Reserved;

/**
 * {@code GET /kv/}: returns a page of keys, or streams all pages as JSON lines if the client prefers that.
 * Thread-safe.
 */
@Component
public record Listings(KeyValueService service, ListingStreams pages, JsonMapper json) {

    /** The content type of a stream. */
    static final String LINES = "application/x-ndjson";

    /** Writes the response. */
    public void handle(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        HttpServletResponse response = exchange.response();
        Query parameters = new Query(request.getQueryString());
        ListingQuery query = ListingQuery.parse(parameters, pages.maxKeys());
        EntityTags.refuseConditions(request);
        response.setHeader("Vary", "Accept");
        response.setHeader("Cache-Control", "no-store");
        if (!wantsLines(request)) {
            try (Reserved<RangePage> page = service.list(exchange.requester(), query.range(), query.limit())) {
                byte[] body = json.writeValueAsBytes(PageView.of(page.get()));
                response.setContentType("application/json");
                response.setContentLength(body.length);
                response.getOutputStream().write(body);
            }
        } else {
            long limit = parameters.once("limit").isPresent() ? query.limit() : Long.MAX_VALUE;
            response.setContentType(LINES);
            pages.stream(request, response, out -> {
                pages.sendAll(query.range(), limit, exchange.requester(), page -> writeLines(page, out));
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
