package io.kadmos.client;

import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/** Reads a listing page by page, so that a slow consumer holds no connection. */
final class Listing extends Spliterators.AbstractSpliterator<Json> {

    private final Nodes nodes;
    private final String prefix;
    private final boolean hasValues;
    private Iterator<Json> page = Collections.emptyIterator();
    private @Nullable String after;
    private boolean isLastPage;

    private Listing(Nodes nodes, String prefix, boolean hasValues) {
        super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
        this.nodes = nodes;
        this.prefix = prefix;
        this.hasValues = hasValues;
    }

    static Stream<Json> ofKeys(Nodes nodes, String prefix) {
        return StreamSupport.stream(new Listing(nodes, prefix, false), false);
    }

    static Stream<Json> withValues(Nodes nodes, String prefix) {
        return StreamSupport.stream(new Listing(nodes, prefix, true), false);
    }

    @Override
    public boolean tryAdvance(Consumer<? super Json> action) {
        while (!page.hasNext() && !isLastPage) {
            Json next = KadmosException.translating(() -> nodes.send(new Request("GET", "/kv/").prefix(prefix)
                    .parameter("after", after).parameter("values", hasValues ? "true" : null), this::read));
            page = next.list("keys", Json.class).iterator();
            after = next.text("next");
            isLastPage = !next.has("next");
        }
        if (!page.hasNext()) {
            return false;
        }
        action.accept(page.next());
        return true;
    }

    private Json read(Response response) throws IOException {
        if (hasValues && response.problemDetail().contains("values")) {
            throw new Response.TooOld("a listing with values");
        }
        return response.jsonWith("keys");
    }
}
