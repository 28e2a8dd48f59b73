package io.kadmos.client.internal;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.kadmos.format.Json;

/** Sends operations as the lines of batch requests. */
public final class BatchLines {

    /** The media type of a batch and of its results. */
    public static final String TYPE = "application/x-ndjson";

    private BatchLines() {}

    /** A line with its line break. */
    public static byte[] encode(Json line) {
        return Request.utf8(line + "\n");
    }

    /** The request for some encoded lines. */
    public static Request request(List<byte[]> lines) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        lines.forEach(body::writeBytes);
        return new Request("POST", "/kv/").header("Content-Type", TYPE).body(Request.Body.of(body.toByteArray()));
    }

    /**
     * Sends one line for each item, in smaller batches if a node or a proxy has a lower limit than the default. Each
     * write must have an idempotency key, because a batch is retried as a whole. The caller must send a request of its
     * own for an item without a final result, which then gets the usual retries and error message.
     *
     * @param results receives the results of every attempt, so an item may get none or several
     */
    public static <T> void send(Nodes nodes, List<T> items, Function<T, Json> lineOf, BiConsumer<T, Json> results) {
        List<byte[]> lines = items.stream().map(lineOf).map(BatchLines::encode).toList();
        int maxLines = items.size();
        int first = 0;
        while (first < items.size()) {
            int end = Math.min(items.size(), first + maxLines);
            if (trySend(nodes, items.subList(first, end), lines.subList(first, end), results) || end - first == 1) {
                first = end;
            } else {
                maxLines = (end - first) / 2;
            }
        }
    }

    /** Returns false if the batch is too large. */
    private static <T> boolean trySend(Nodes nodes, List<T> items, List<byte[]> lines, BiConsumer<T, Json> results) {
        return nodes.send(request(lines).withIdempotencyKeys().slow(), response -> {
            if (response.status() == 413) {
                return false;
            }
            BufferedReader received = response.lines(TYPE);
            for (T item : items) {
                String line = received.readLine();
                if (line != null) {
                    results.accept(item, response.parse(line));
                }
            }
            return true;
        });
    }
}
