package io.kadmos.http.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.RangePage;
import io.kadmos.format.Json;
import io.kadmos.http.common.CorruptKeys;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.KeyView;
import io.kadmos.http.common.ListingStreams;
import io.kadmos.http.common.Parameter;
import io.kadmos.problem.Problem;
import io.kadmos.service.policy.HistoryService;

/** {@code GET /kv/?history} and {@code GET /kv/?writes}. Thread-safe. */
@Component
record Histories(HistoryService service, ListingStreams pages) {

    /** The last page has the status, which then covers all that has happened during the listing. */
    void sendPage(Exchange exchange) throws IOException {
        Key folder = keyIn(exchange, Parameter.HISTORY);
        String after = exchange.query().atMostAKey(Parameter.AFTER);
        KeyRange all = KeyRange.of(folder.text(), "");
        try (var page = CorruptKeys.list(() -> service.list(exchange.requester(), folder,
                after.isEmpty() ? all : all.after(after), pages.maxKeys()), all::folder)) {
            Json body = new Json().put("keys", page.get().keys().stream().map(Histories::entry).toList())
                    .put("next", page.get().next());
            if (page.get().next() == null) {
                HistoryService.Status status = service.status(exchange.requester(), folder);
                List<Json> gaps = status.gaps().stream()
                        .map(gap -> new Json().put("reason", gap.reason()).put("until", gap.until().toString()))
                        .toList();
                body.put("gaps", gaps).put("bytes", status.bytes()).put("now", status.now().toString());
            }
            send(exchange, body);
        }
    }

    private static Json entry(RangePage.Found found) {
        KeyView view = KeyView.of(found);
        return new Json().put("key", view.key()).put("etag", view.etag()).put("bytes", found.bytes())
                .put("contentType", view.contentType()).put("expiresAt", view.expiresAt())
                .put("corrupt", view.corrupt()).put("previous", Marks.parse(found.contentType()).previous());
    }

    void sendWrites(Exchange exchange) throws IOException {
        send(exchange, new Json().put("writes",
                service.writes(exchange.requester(), keyIn(exchange, Parameter.WRITES)).stream()
                        .map(write -> new Json().put("version", write.version().text())
                                .put("previous", write.previous()).put("deleted", write.isDeletion()))
                        .toList()));
    }

    private static Key keyIn(Exchange exchange, Parameter parameter) {
        String text = exchange.query().partOfKey(parameter);
        if (text.isEmpty()) {
            throw new Problem(Problem.Kind.BAD_REQUEST, "\"" + parameter.text() + "\" must not be empty");
        }
        return Key.of(text);
    }

    private static void send(Exchange exchange, Json body) throws IOException {
        byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
        exchange.response().setHeader("Cache-Control", "no-store");
        exchange.response().setContentType("application/vnd.kadmos.history+json");
        exchange.response().setContentLength(bytes.length);
        exchange.response().getOutputStream().write(bytes);
    }
}
