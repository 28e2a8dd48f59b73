package io.kadmos.cli.migration;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.BatchLines;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/**
 * Sends the requests of an import in batches. A large value, and any line without a final result, gets a request of
 * its own, with the usual retries and error message. All puts of one entry share an idempotency key, so that a delayed
 * copy cannot create a key again after a delete.
 */
record ImportRequests(Nodes nodes) {

    /** A batch of twice this size still passes a proxy's usual limit of 1 MiB, also in Base64. */
    static final int BATCH_BYTES = 256 << 10;

    /** The statuses that concern one key. Any other error ends the import. */
    private static final Set<Integer> OF_KEY = Set.of(201, 204, 400, 403, 409, 412, 413);

    /** The result of a put. */
    record Result(int status, String detail, boolean keyExists, boolean expires) {

        boolean isConflict() {
            return status == 412 && keyExists;
        }
    }

    /** How the stored value compares with that of the file. The version is null if the key is absent or unreadable. */
    record Stored(boolean isEqual, boolean expires, String contentType, @Nullable String version) {}

    /** Has the node check each put. No key both exists and is absent, so nothing is written. */
    List<Result> probe(List<ImportEntry> entries) {
        return putAllIfAbsent(entries, "*", null);
    }

    /** Sends no put for a key that exists. A node does not remember a rejected put, so a delayed copy could succeed. */
    List<Result> create(List<ImportEntry> entries) {
        List<Result> probed = probe(entries.stream().map(ImportEntry::withoutValue).toList());
        List<ImportEntry> absent = IntStream.range(0, entries.size()).filter(index -> !probed.get(index).isConflict())
                .mapToObj(entries::get).toList();
        Iterator<Result> created = putAllIfAbsent(absent, null, UUID.randomUUID().toString()).iterator();
        return probed.stream().map(result -> result.isConflict() ? result : created.next()).toList();
    }

    Result replace(ImportEntry entry, String version) {
        return put(entry, version, null, UUID.randomUUID().toString());
    }

    private List<Result> putAllIfAbsent(List<ImportEntry> entries, @Nullable String ifMatch,
            @Nullable String idempotencyKey) {
        return send(entries,
                entry -> new Json().put("put", entry.key()).putAll(entry.attributes()).put("ifMatch", ifMatch)
                        .put("ifNoneMatch", "*").put("idempotencyKey", idempotencyKey)
                        .put("value", Base64.getEncoder().encodeToString(entry.value())),
                (_, line) -> Optional.of(new Result((int) line.number("status"), line.text("detail"), line.has("etag"),
                        line.has("expiresAt")))
                        .filter(result -> OF_KEY.contains(result.status) && result.status != 413),
                entry -> put(entry, ifMatch, "*", idempotencyKey));
    }

    private Result put(ImportEntry entry, @Nullable String ifMatch, @Nullable String ifNoneMatch,
            @Nullable String idempotencyKey) {
        Request request = Request.ofKey("PUT", entry.key()).parameter("ttl", entry.attribute("ttl"))
                .header("Idempotency-Key", idempotencyKey).withIdempotencyKeys()
                .header("If-Match", ifMatch).header("If-None-Match", ifNoneMatch)
                .header("Content-Type", entry.attribute("contentType"))
                .header("Content-Encoding", entry.attribute("contentEncoding"));
        return nodes.send(request.body(Request.Body.of(entry.value())).slowIfLarge(),
                response -> response.status() >= 400 && OF_KEY.contains(response.status())
                        && !response.problemType().isEmpty() // otherwise a proxy has sent it
                                ? new Result(response.status(), response.problemDetail(),
                                        response.header("ETag") != null, false)
                                : new Result(response.confirmedBy("Kadmos-Version").status(), "", true,
                                        response.header("Kadmos-Expires-At") != null));
    }

    List<Stored> compare(List<ImportEntry> entries) {
        return send(entries, entry -> new Json().put("get", entry.key()), ImportRequests::compareLine,
                entry -> nodes.send(Request.ofKey("GET", entry.key()), response -> compareBody(entry, response)));
    }

    private static Optional<Stored> compareLine(ImportEntry entry, Json line) {
        byte[] value = line.has("text")
                ? Request.utf8(line.text("text"))
                : Base64.getDecoder().decode(line.text("value"));
        return Optional
                .of(new Stored(Arrays.equals(value, entry.value()), line.has("expiresAt"), line.text("contentType"),
                        line.text("etag")))
                .filter(_ -> line.number("status") == 200);
    }

    private static Stored compareBody(ImportEntry entry, Response response) throws IOException {
        if (response.status() == 403 || response.isAbsent()) {
            return new Stored(false, false, "", null);
        }
        String version = response.confirmedBy("Kadmos-Version").header("Kadmos-Version");
        return new Stored(Arrays.equals(response.body().readNBytes(entry.value().length + 1), entry.value()),
                response.header("Kadmos-Expires-At") != null, String.valueOf(response.header("Content-Type")), version);
    }

    private <T> List<T> send(List<ImportEntry> entries, Function<ImportEntry, Json> lineOf,
            BiFunction<ImportEntry, Json, Optional<T>> resultOf, Function<ImportEntry, T> alone) {
        List<Integer> small = IntStream.range(0, entries.size())
                .filter(index -> entries.get(index).value().length <= BATCH_BYTES).boxed().toList();
        Map<Integer, T> results = new HashMap<>();
        BatchLines.send(nodes, small, index -> lineOf.apply(entries.get(index)), (index, line) -> resultOf
                .apply(entries.get(index), line).ifPresent(result -> results.putIfAbsent(index, result)));
        return IntStream.range(0, entries.size())
                .mapToObj(index -> results.computeIfAbsent(index, _ -> alone.apply(entries.get(index)))).toList();
    }
}
