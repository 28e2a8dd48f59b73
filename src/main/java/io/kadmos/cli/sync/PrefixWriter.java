package io.kadmos.cli.sync;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Sizes;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.TransactionResponse;
import io.kadmos.format.Json;

/** Applies one list of changes to a prefix. Every write has a condition and an idempotency key. */
final class PrefixWriter {

    /** The limits of a transaction, which are also the size of a batch. */
    private static final int MAX_KEYS = 128;
    private static final int MAX_BYTES = 512 << 10;
    private static final String LINES = "application/x-ndjson";
    private static final Pattern OPERATION = Pattern.compile("(?:then|if)\\[(\\d{1,3})]");
    /** The formats of configuration that the JDK does not know. */
    private static final Map<String, String> TYPES = Map.of("yaml", "application/yaml", "yml", "application/yaml",
            "toml", "application/toml", "properties", "text/plain", "env", "text/plain", "conf", "text/plain", "cfg",
            "text/plain", "ini", "text/plain");
    private static final byte[] GZIP_START = {0x1f, (byte) 0x8b};

    private final Nodes nodes;
    private final String prefix;
    private final Supplier<Instant> clock;
    private final Terminal terminal;
    /** Shared by the line of a batch and the request that repeats it, so that at most one of them acts. */
    private final String idempotencyKey = UUID.randomUUID().toString();
    /** The new ETag of each name that is done, which is empty after a delete. */
    private final Map<String, String> versions = new HashMap<>();

    PrefixWriter(Nodes nodes, String prefix, Supplier<Instant> clock, Terminal terminal) {
        this.nodes = nodes;
        this.prefix = prefix;
        this.clock = clock;
        this.terminal = terminal;
    }

    static Optional<String> exceededLimit(String prefix, List<Change> changes) {
        if (changes.size() > MAX_KEYS) {
            return Optional.of("a transaction has at most " + MAX_KEYS + " keys, but " + changes.size() + " differ");
        }
        long total = changes.stream().mapToLong(change -> bytes(prefix, change)).sum();
        return changes.stream().filter(PrefixWriter::isLarge).findFirst()
                .map(change -> "a value in a transaction has at most 64 KiB, but " + change.name() + " is larger")
                .or(() -> Optional.of("a transaction has at most 512 KiB, but the changes have " + Sizes.format(total))
                        .filter(_ -> total > MAX_BYTES));
    }

    static Failure tooLarge(String limit) {
        return new Failure("nothing was changed: " + limit + ". To write in batches, add --no-atomic");
    }

    private static boolean isLarge(Change change) {
        return change.wanted() != null && change.wanted().bytes() > SyncItem.MAX_SMALL_BYTES;
    }

    private static long bytes(String prefix, Change change) {
        return Request.utf8(prefix + change.name()).length + (change.wanted() == null ? 0 : change.wanted().bytes());
    }

    Map<String, String> apply(List<Change> changes, boolean isInBatches) throws IOException {
        if (changes.size() == 1) {
            write(changes.getFirst());
        } else if (isInBatches) {
            try {
                writeInBatches(changes.stream().filter(change -> change.wanted() != null).toList(), changes.size());
                // Deletes come last, so that a failure leaves a renamed file under at least one of its names.
                writeInBatches(changes.stream().filter(change -> change.wanted() == null).toList(), changes.size());
            } catch (ClientFailure failure) {
                throw new Failure(Failure.exitCode(failure), "stopped after " + versions.size() + " of "
                        + changes.size() + " changes; remove the cause, and run the command again: "
                        + failure.getMessage());
            }
        } else {
            transact(changes);
        }
        return versions;
    }

    private void transact(List<Change> changes) throws IOException {
        List<Json> operations = new ArrayList<>();
        for (Change change : changes) {
            operations.add(operation(change));
        }
        Json transaction = new Json().put("then", operations).put("if",
                changes.stream().map(change -> condition(change).put("key", prefix + change.name())).toList());
        TransactionResponse response;
        try {
            response = TransactionResponse.ofWriting(nodes, Request.utf8(transaction.toString()));
        } catch (ClientFailure failure) {
            String message = OPERATION.matcher(failure.getMessage()).replaceFirst(match -> Matcher
                    .quoteReplacement(prefix + changes.get(Integer.parseInt(match.group(1))).name()));
            if (failure.isOutcomeUnknown()) {
                throw new Failure(message);
            }
            throw failure.status() == 413 ? tooLarge(message) : new Failure("nothing was changed: " + message);
        }
        if (!response.failed().isEmpty()) {
            throw new Failure(Failure.CONDITION_FAILED, "nothing was changed, because another writer has changed "
                    + Synchronizer.some(response.failed().stream().map(each -> each.text("key")).toList()));
        }
        List<Json> results = response.results();
        for (int i = 0; i < changes.size(); i++) {
            versions.put(changes.get(i).name(), results.get(i).text("etag"));
        }
    }

    private void writeInBatches(List<Change> changes, int total) throws IOException {
        List<Change> batch = new ArrayList<>();
        long bytes = 0;
        for (Change change : changes) {
            if (isLarge(change)) {
                write(change);
            } else {
                batch.add(change);
                bytes += bytes(prefix, change);
            }
            if (batch.size() == MAX_KEYS || bytes >= MAX_BYTES) {
                writeBatch(batch);
                batch.clear();
                bytes = 0;
            }
            terminal.progress((double) versions.size() / total, versions.size() + " changes applied");
        }
        if (!batch.isEmpty()) {
            writeBatch(batch);
        }
    }

    /** A line that fails gets a request of its own, with the usual retries and error message. */
    private void writeBatch(List<Change> batch) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Change change : batch) {
            lines.append(operation(change).putAll(condition(change)).put("idempotencyKey", idempotencyKey))
                    .append('\n');
        }
        nodes.send(new Request("POST", "/kv/").header("Content-Type", LINES).withIdempotencyKeys().slow()
                .body(Request.Body.of(Request.utf8(lines.toString()))), response -> {
                    if (response.status() == 413) { // the node's limit is below the default
                        return false;
                    }
                    BufferedReader results = response.lines(LINES);
                    for (Change change : batch) {
                        Json result = response.parse(Objects.requireNonNullElse(results.readLine(), "{}"));
                        if (result.number("status") / 100 == 2) {
                            versions.put(change.name(), result.text("etag"));
                        }
                    }
                    return true;
                });
        for (Change change : batch) {
            if (!versions.containsKey(change.name())) {
                write(change);
            }
        }
    }

    private void write(Change change) throws IOException {
        String key = prefix + change.name();
        SyncItem wanted = change.wanted();
        Request request = Request.ofKey(wanted == null ? "DELETE" : "PUT", key).withIdempotencyKeys().slow()
                .header("Idempotency-Key", idempotencyKey)
                .header(change.present() == null ? "If-None-Match" : "If-Match",
                        change.present() == null ? "*" : change.present().version());
        if (wanted != null) {
            Json metadata = metadata(change, wanted);
            request.header("Content-Type", metadata.text("contentType"))
                    .header("Content-Encoding",
                            metadata.has("contentEncoding") ? metadata.text("contentEncoding") : null)
                    .parameter("ttl", metadata.has("ttl") ? metadata.text("ttl") : null)
                    .body(new Request.Body(() -> open(wanted), wanted.bytes()));
        }
        try {
            versions.put(change.name(), nodes.send(request, response -> Objects.requireNonNullElse(
                    response.confirmedBy(wanted == null ? "Kadmos-Replicas" : "Kadmos-Version")
                            .header("Kadmos-Version"),
                    "")));
        } catch (ClientFailure failure) {
            throw failure.status() == 412
                    ? Synchronizer.interference(key)
                    : new Failure(Failure.exitCode(failure), "cannot write " + key + ": " + failure.getMessage());
        }
    }

    private static InputStream open(SyncItem item) {
        try {
            return item.open();
        } catch (IOException e) {
            throw Synchronizer.failure(e);
        }
    }

    private static Json condition(Change change) {
        return change.present() == null
                ? new Json().put("ifNoneMatch", "*")
                : new Json().put("ifMatch", change.present().version());
    }

    private Json operation(Change change) throws IOException {
        SyncItem wanted = change.wanted();
        return wanted == null
                ? new Json().put("delete", prefix + change.name())
                : new Json().put("put", prefix + change.name())
                        .put("value", Base64.getEncoder().encodeToString(wanted.read()))
                        .putAll(metadata(change, wanted));
    }

    /** The content type, encoding and TTL of the new value, as the fields of an operation. */
    private Json metadata(Change change, SyncItem wanted) throws IOException {
        if (wanted instanceof StoredItem source) {
            Instant end = source.expiresAt();
            return new Json().put("contentType", source.type())
                    .put("contentEncoding", source.encoding().isEmpty() ? null : source.encoding())
                    .put("ttl", end == null ? null : Math.max(1, Duration.between(clock.get(), end).toMillis()) + "ms");
        }
        if (change.present() instanceof StoredItem present) {
            return new Json().put("contentType", present.type()).put("contentEncoding",
                    present.encoding().equals("gzip") && isGzip(wanted) ? "gzip" : null);
        }
        String extension = change.name().replaceFirst("(?s).*\\.([A-Za-z0-9]+)$|.*", "$1").toLowerCase(Locale.ROOT);
        return new Json().put("contentType", Optional.ofNullable(TYPES.get(extension))
                .or(() -> Optional.ofNullable(URLConnection.guessContentTypeFromName("file." + extension)))
                .orElse("application/octet-stream"));
    }

    private static boolean isGzip(SyncItem item) throws IOException {
        try (InputStream in = item.open()) {
            return Arrays.equals(in.readNBytes(GZIP_START.length), GZIP_START);
        }
    }
}
