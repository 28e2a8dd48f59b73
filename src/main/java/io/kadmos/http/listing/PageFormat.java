package io.kadmos.http.listing;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.http.common.KeyView;
import io.kadmos.service.ListedValues;
import io.kadmos.service.api.Requester;

/** Writes the pages of one listing as JSON, key by key, so that only a few values are in memory at a time. */
record PageFormat(JsonMapper json, Requester requester, @Nullable ListedValues values) {

    private record FolderView(String prefix) {}

    @FunctionalInterface
    private interface KeyWriter {
        void write(KeyView key) throws IOException;
    }

    /** Writes an object with {@code keys}, {@code prefixes} and, unless the page is the last one, {@code next}. */
    void writeObject(RangePage page, OutputStream out) throws IOException {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        write("{\"keys\":[", out);
        forEach(page.keys(), key -> {
            write(isFirst.getAndSet(false) ? "" : ",", out);
            out.write(json.writeValueAsBytes(key));
        });
        write("],\"prefixes\":", out);
        out.write(json.writeValueAsBytes(page.folders()));
        if (page.next() != null) {
            write(",\"next\":", out);
            out.write(json.writeValueAsBytes(page.next()));
        }
        write("}", out);
    }

    /** Writes one line for each key and folder, in order. */
    void writeLines(RangePage page, OutputStream out) throws IOException {
        List<Found> keys = new ArrayList<>();
        for (Entry entry : page.entries()) {
            if (entry instanceof Found found) {
                keys.add(found);
            } else {
                forEach(keys, key -> writeLine(key, out));
                keys.clear();
                writeLine(new FolderView(entry.name()), out);
            }
        }
        forEach(keys, key -> writeLine(key, out));
        out.flush();
    }

    private void forEach(List<Found> keys, KeyWriter writer) throws IOException {
        if (values == null) {
            for (Found key : keys) {
                writer.write(KeyView.of(key));
            }
            return;
        }
        values.read(requester, keys, (found, value) -> {
            requester.progress().run();
            writer.write(KeyView.withValue(found, value));
        });
    }

    private void writeLine(Object line, OutputStream out) throws IOException {
        out.write(json.writeValueAsBytes(line));
        out.write('\n');
    }

    private static void write(String ascii, OutputStream out) throws IOException {
        out.write(ascii.getBytes(StandardCharsets.US_ASCII));
    }
}
