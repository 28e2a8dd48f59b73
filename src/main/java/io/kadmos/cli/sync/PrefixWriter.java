package io.kadmos.cli.sync;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.client.internal.BatchLines;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.TransactionResponse;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** Applies one list of changes to a prefix. Every write has a condition and an idempotency key. */
final class PrefixWriter {

    /** A transaction takes many round trips, so several run at a time. */
    private static final int MAX_CONCURRENT_TRANSACTIONS = 4;
    private static final Pattern OPERATION = Pattern.compile("(?:then|if)\\[(\\d{1,3})]");
    /** The formats of configuration and of the web that the JDK does not know, or gets wrong. */
    private static final Map<String, String> TYPES = Map.ofEntries(Map.entry("yaml", "application/yaml"),
            Map.entry("yml", "application/yaml"), Map.entry("toml", "application/toml"),
            Map.entry("properties", "text/plain"), Map.entry("env", "text/plain"), Map.entry("conf", "text/plain"),
            Map.entry("cfg", "text/plain"), Map.entry("ini", "text/plain"), Map.entry("sh", "text/x-shellscript"),
            Map.entry("mjs", "text/javascript"), Map.entry("cjs", "text/javascript"), Map.entry("woff", "font/woff"),
            Map.entry("woff2", "font/woff2"), Map.entry("ttf", "font/ttf"), Map.entry("otf", "font/otf"),
            Map.entry("ico", "image/vnd.microsoft.icon"), Map.entry("avif", "image/avif"));
    private static final byte[] GZIP_START = {0x1f, (byte) 0x8b};

    private final Nodes nodes;
    private final TransactionLimits limits;
    private final String prefix;
    private final Supplier<Instant> clock;
    private final Runnable beforeDividing;
    private final Terminal terminal;
    /** Shared by the line of a batch and the request that repeats it, so that at most one of them acts. */
    private final String idempotencyKey = UUID.randomUUID().toString();
    /** The new ETag of each name that is done, which is empty after a delete. */
    private final Map<String, String> versions = new ConcurrentHashMap<>();

    PrefixWriter(Nodes nodes, TransactionLimits limits, Supplier<Instant> clock, Runnable beforeDividing,
            Terminal terminal) {
        this.nodes = nodes;
        this.limits = limits;
        this.prefix = limits.prefix();
        this.clock = clock;
        this.beforeDividing = beforeDividing;
        this.terminal = terminal;
    }

    static Failure tooLarge(String limit) {
        return new Failure("nothing was changed: " + limit + ". To write folder by folder, add --no-atomic");
    }

    /** Writes one change, or several in one transaction, and returns the new versions. */
    Map<String, String> applyAtOnce(List<Change> changes) {
        if (changes.size() == 1) {
            write(changes.getFirst());
        } else {
            transact(changes, "nothing was changed: ").ifPresent(limit -> {
                throw tooLarge(limit);
            });
        }
        return versions;
    }

    /**
     * Writes each {@linkplain TransactionLimits#groups group} at once, and returns the new versions. The groups with
     * deletes come last, so that a failure rarely leaves a renamed file under neither of its names.
     */
    Map<String, String> applyInGroups(List<Change> changes) {
        try {
            for (List<List<Change>> groups : limits.groups(changes).stream()
                    .collect(Collectors.groupingBy(PrefixWriter::phase, TreeMap::new, Collectors.toList())).values()) {
                transactAll(pack(groups.stream().filter(group -> group.size() > 1).toList()), changes.size());
                writeInBatches(groups.stream().filter(group -> group.size() == 1).map(List::getFirst).toList(),
                        changes.size());
            }
            return versions;
        } catch (ClientFailure failure) {
            throw new Failure(Failure.exitCode(failure),
                    "stopped after " + versions.size() + " of " + Counts.of(changes.size(), "change")
                            + "; remove the cause, and run the command again: " + failure.getMessage());
        }
    }

    /** 0 for a group of puts, 1 for one of puts and deletes, and 2 for one of deletes. */
    private static int phase(List<Change> group) {
        long deletes = group.stream().filter(change -> change.wanted() == null).count();
        return deletes == 0 ? 0 : deletes < group.size() ? 1 : 2;
    }

    private static List<Change> joined(List<List<Change>> groups) {
        return groups.stream().flatMap(List::stream).toList();
    }

    /** Lets small groups share a transaction. */
    private List<List<List<Change>>> pack(List<List<Change>> groups) {
        List<List<List<Change>>> packs = new ArrayList<>();
        for (List<Change> group : groups) {
            if (packs.isEmpty() || !limits.fit(joined(List.of(joined(packs.getLast()), group)))) {
                packs.add(new ArrayList<>());
            }
            packs.getLast().add(group);
        }
        return packs;
    }

    private void transactAll(List<List<List<Change>>> packs, int total) {
        AtomicReference<@Nullable ClientFailure> failure = new AtomicReference<>();
        packs.stream().takeWhile(_ -> failure.get() == null)
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_TRANSACTIONS, pack -> {
                    try {
                        transactOrDivide(pack, total);
                    } catch (ClientFailure e) { // throwing it would leave the outcomes of the others unknown
                        failure.compareAndSet(null, e);
                    }
                    return pack;
                })).forEach(_ -> showProgress(total));
        ClientFailure first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    /** A proxy or a node of an earlier version may have a lower limit than the usual one. */
    private void transactOrDivide(List<List<Change>> pack, int total) {
        transact(joined(pack), "").ifPresent(limit -> {
            beforeDividing.run();
            if (pack.size() > 1) {
                pack.forEach(group -> transactOrDivide(List.of(group), total));
            } else {
                terminal.warn("writing " + pack.getFirst().size() + " changes one by one, because their transaction was"
                        + " refused: " + limit);
                writeInBatches(pack.getFirst(), total);
            }
        });
    }

    /** Returns the reason if the transaction is too large. Any other refusal is a failure with this introduction. */
    private Optional<String> transact(List<Change> changes, String introduction) {
        Json transaction = new Json().put("then", changes.stream().map(this::operation).toList()).put("if",
                changes.stream().map(change -> condition(change).put("key", prefix + change.name())).toList());
        TransactionResponse response;
        try {
            response = TransactionResponse.ofWriting(nodes, Request.utf8(transaction.toString()));
        } catch (ClientFailure failure) {
            String message = OPERATION.matcher(failure.getMessage()).replaceFirst(match -> Matcher
                    .quoteReplacement(prefix + changes.get(Integer.parseInt(match.group(1))).name()));
            if (failure.isOutcomeUnknown() || failure.status() != 413) {
                throw new Failure(failure.isOutcomeUnknown() ? message : introduction + message);
            }
            return Optional.of(message);
        }
        if (!response.failed().isEmpty()) {
            throw new Failure(Failure.CONDITION_FAILED, introduction + "another writer has changed "
                    + Synchronizer.some(response.failed().stream().map(each -> each.text("key")).toList()));
        }
        List<Json> results = response.results();
        for (int i = 0; i < changes.size(); i++) {
            versions.put(changes.get(i).name(), results.get(i).text("etag"));
        }
        return Optional.empty();
    }

    private void showProgress(int total) {
        terminal.progress((double) versions.size() / total, Counts.of(versions.size(), "change") + " applied");
    }

    /** A batch has about the size of a transaction. */
    private void writeInBatches(List<Change> changes, int total) {
        List<Change> batch = new ArrayList<>();
        long bytes = 0;
        for (Change change : changes) {
            if (change.wanted() != null && change.wanted().bytes() > SyncItem.MAX_SMALL_BYTES) {
                write(change);
            } else {
                batch.add(change);
                bytes += limits.bytes(change);
            }
            if (batch.size() == TransactionLimits.MAX_KEYS || bytes >= TransactionLimits.MAX_BYTES) {
                writeBatch(batch);
                batch.clear();
                bytes = 0;
            }
            showProgress(total);
        }
        if (!batch.isEmpty()) {
            writeBatch(batch);
        }
    }

    private void writeBatch(List<Change> batch) {
        BatchLines.send(nodes, batch,
                change -> operation(change).putAll(condition(change)).put("idempotencyKey", idempotencyKey),
                (change, result) -> {
                    if (result.number("status") / 100 == 2) {
                        versions.put(change.name(), result.text("etag"));
                    }
                });
        for (Change change : batch) {
            if (!versions.containsKey(change.name())) {
                write(change);
            }
        }
    }

    private void write(Change change) {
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

    private Json operation(Change change) {
        SyncItem wanted = change.wanted();
        return wanted == null
                ? new Json().put("delete", prefix + change.name())
                : new Json().put("put", prefix + change.name())
                        .put("value", Base64.getEncoder().encodeToString(read(wanted, Integer.MAX_VALUE)))
                        .putAll(metadata(change, wanted));
    }

    /** The content type, encoding and TTL of the new value, as the fields of an operation. */
    private Json metadata(Change change, SyncItem wanted) {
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

    private static boolean isGzip(SyncItem item) {
        return Arrays.equals(read(item, GZIP_START.length), GZIP_START);
    }

    private static byte[] read(SyncItem item, int maxBytes) {
        try (InputStream in = item.open()) {
            return in.readNBytes(maxBytes);
        } catch (IOException e) {
            throw Synchronizer.failure(e);
        }
    }
}
