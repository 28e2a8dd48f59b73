package io.kadmos.client.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.Json;

/** Lists the keys with a prefix. A broken listing continues after the last key, on any node. */
public final class KeyListing {

    private final Consumer<Json> entries;
    private @Nullable String last;

    private KeyListing(Consumer<Json> entries) {
        this.entries = entries;
    }

    /** Passes the metadata of each key to a consumer, in byte order. */
    public static void forEach(Nodes nodes, String prefix, Consumer<Json> entries) {
        KeyListing listing = new KeyListing(entries);
        nodes.resume(() -> new Request("GET", "/kv/").prefix(prefix).parameter("after", listing.last).slow()
                .header("Accept", "application/x-ndjson"), listing::read);
    }

    private boolean read(Response response) throws IOException {
        BufferedReader lines = response.lines("application/x-ndjson");
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Json entry = response.parse(line);
            if (!entry.has("key")) {
                throw new IOException("the listing failed: " + line);
            }
            last = entry.text("key");
            entries.accept(entry);
            response.progressed();
        }
        return true;
    }
}
