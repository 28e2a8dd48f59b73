package io.kadmos.http.watch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.KeyChange.Kind;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.http.common.KeyView;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.ListedValues;
import io.kadmos.service.api.Requester;

/** Sends the keys with which a stream with {@code initial} begins, one page at a time. Thread-safe; blocks. */
@Component
record CurrentKeys(KeyValueService service, ListedValues values, Messages messages) {

    /** Small, because thousands of streams may hold a page each, for as long as their clients take to read it. */
    private static final int PAGE_KEYS = 128;

    /**
     * Sends the next page as {@code put} events.
     *
     * @param ids makes the event ID of the position after a name
     * @return the name after which the keys continue; null if there are no more
     * @throws Problem if the keys cannot be listed now
     */
    @Nullable String sendPage(KeyStream.Subject subject, String after, UnaryOperator<String> ids, EventStreamWriter out)
            throws IOException, InterruptedException {
        Requester requester = new Requester(subject.principal());
        RangePage page = page(requester, subject.keys(), after);
        if (subject.hasValues()) {
            values.read(requester, page.keys(), (found, value) -> write(
                    messages.message(Kind.PUT, KeyView.withValue(found, value), ids.apply(found.name())), out));
        } else {
            for (List<Found> some : page.keys().stream().gather(Gatherers.windowFixed(KeyStream.BATCH)).toList()) {
                ByteArrayOutputStream events = new ByteArrayOutputStream();
                some.forEach(found -> events
                        .writeBytes(messages.message(Kind.PUT, KeyView.of(found), ids.apply(found.name()))));
                out.write(events.toByteArray());
            }
        }
        return page.next();
    }

    /** Releases the reserved memory at once, so that stalled clients cannot hold the budget of all requests. */
    private RangePage page(Requester requester, WatchedKeys keys, String after) {
        switch (keys) {
            case WatchedKeys.One(var key) -> {
                try (var read = service.open(requester, key, Consistency.LINEARIZABLE)) {
                    return new RangePage(read.get().stream().<Entry>map(value -> Found.of(key, value)).toList(), null);
                }
            }
            case WatchedKeys.Many(var ranges) -> {
                try (var page = service.list(requester, after.isEmpty() ? ranges : ranges.after(after), PAGE_KEYS)) {
                    return page.get();
                }
            }
        }
    }

    private static void write(byte[] event, EventStreamWriter out) throws IOException {
        try {
            out.write(event);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the stream was interrupted");
        }
    }
}
