package io.kadmos.service.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.http.RunningGateway;
import io.kadmos.service.ClusterService;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.value.Representation;

/**
 * Crosses each policy with each present value and each write. A write must have the same result alone, in a batch and
 * in a transaction, apart from the differences that {@code docs/reference/http.md} lists. Each TTL is a different
 * number of hours, so an expiry shows where it came from.
 */
@Tag("long")
final class WriteRulesIT {

    private static final String POLICIES = """
            policies:
              - {prefix: default-ttl/, default-ttl: 2h}
              - {prefix: quota/, quota: 1GB}
              - {prefix: full/, quota: 1KB}
              - {prefix: cache/, cache-size: 1GB, default-ttl: 3h}
              - {prefix: once/, write-once: true}
              - {prefix: once-ttl/, write-once: true, default-ttl: 4h}
              - {prefix: history/, history: {prefix: archive/, keep: 90d}}
            """;
    private static final String OLD = "7";
    private static final String NEW = "new";
    private static final String LARGE = "x".repeat(Body.MAX_VALUE_BYTES + 1);
    private static final String ENCODING = "gzip";
    private static final AtomicInteger KEYS = new AtomicInteger();

    private static RunningGateway node;
    private static KeyOperations store;

    /** Outside a cache, a value with the cache mark is the entry of a former cache. */
    enum Present {
        ABSENT("", "", 0), PLAIN(OLD, "", 0), EXPIRING(OLD, "", 5), FILE(OLD, ";kadmos-mtime=1", 0), CACHED(OLD,
                ";kadmos-cache=1", 5), CACHED_WITH_TTL(OLD, "; ;kadmos-cache=1",
                        5), LOCK(OLD, ";kadmos-lock=1", 5), LARGE_CACHED(LARGE, ";kadmos-cache=1", 5);

        private final String text;
        private final String marks;
        private final int hours;

        Present(String text, String marks, int hours) {
            this.text = text;
            this.marks = marks;
            this.hours = hours;
        }
    }

    enum Sent {
        PUT(NEW, "a/new", null), SAME_BYTES(OLD, "a/new", null), WITH_TTL(NEW, "a/new", "6h"), KEEP(NEW, "a/new",
                "keep"), LONG_TYPE(NEW, "a/" + "n".repeat(120),
                        null), KEEP_LONG_TYPE(NEW, "a/" + "n".repeat(120), "keep"), DELETE("", "", null);

        private final String text;
        private final String type;
        private final @Nullable String ttl;

        Sent(String text, String type, @Nullable String ttl) {
            this.text = text;
            this.type = type;
            this.ttl = ttl;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("policies.yaml"), POLICIES);
        node = RunningGateway.start("--kadmos.policies.file=" + file);
        store = node.bean(KeyOperations.class);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.bean(ClusterService.class).usage().prefixes().containsKey("full/"));
        assertThat(node.put("/kv/full/filler", "x".repeat(880)).statusCode()).isEqualTo(201);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "default-ttl", "quota", "full", "cache", "once", "once-ttl", "history", "archive"})
    void aWriteHasTheSameResultOnEveryRoute(String policy) throws IOException {
        SoftAssertions all = new SoftAssertions();
        for (Present present : Present.values()) {
            for (Sent sent : Sent.values()) {
                String cell = sent + " over " + present;
                String alone = result(policy, present, key -> alone(key, sent, sent.text));
                all.assertThat(result(policy, present, key -> inBatch(key, sent))).as(cell + " in a batch")
                        .isEqualTo(alone);
                all.assertThat(result(policy, present, key -> inTransaction(key, sent))).as(cell + " in a transaction")
                        .isEqualTo(expectedInTransaction(policy, present, alone));
                if (!policy.equals("full") && List.of(Sent.PUT, Sent.KEEP).contains(sent)) {
                    all.assertThat(result(policy, present, key -> alone(key, sent, "y" + LARGE)))
                            .as(cell + " as a large value")
                            .isEqualTo(alone.replace("'" + NEW + "'", "'yxx'"));
                }
            }
        }
        all.assertAll();
    }

    private static String expectedInTransaction(String policy, Present present, String alone) throws IOException {
        if (present == Present.ABSENT && alone.startsWith("412")) {
            return "409 unsuitable-value, absent";
        }
        return policy.equals("history") && present == Present.LARGE_CACHED && alone.startsWith("204")
                ? result(policy, present, _ -> "413 value-too-large")
                : alone;
    }

    /** The routes share their rules, so comparing them cannot show that a rule is wrong. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            none        | CACHED          | KEEP       | 204, 'new' a/new gzip never
            none        | CACHED_WITH_TTL | KEEP       | 204, 'new' a/new gzip 5h
            none        | LOCK            | KEEP       | 409 unsuitable-value, unchanged
            default-ttl | ABSENT          | PUT        | 201, 'new' a/new gzip 2h
            default-ttl | PLAIN           | KEEP       | 204, 'new' a/new gzip never
            default-ttl | CACHED          | KEEP       | 204, 'new' a/new gzip 2h
            full        | ABSENT          | PUT        | 507 quota-exceeded, absent
            cache       | PLAIN           | PUT        | 204, 'new' a/new;kadmos-cache=1 gzip 3h
            cache       | CACHED          | WITH_TTL   | 204, 'new' a/new; ;kadmos-cache=1 gzip 6h
            cache       | CACHED          | KEEP       | 204, 'new' a/new;kadmos-cache=1 gzip 5h
            cache       | EXPIRING        | KEEP       | 204, 'new' a/new gzip 5h
            cache       | ABSENT          | LONG_TYPE  | 400 bad-request, absent
            once        | PLAIN           | PUT        | 409 write-once, unchanged
            once        | LOCK            | SAME_BYTES | 409 write-once, unchanged
            once        | CACHED_WITH_TTL | SAME_BYTES | 204, unchanged
            once        | CACHED          | SAME_BYTES | 204, '7' a/old br never
            once-ttl    | CACHED          | SAME_BYTES | 204, '7' a/old br 4h
            history     | PLAIN           | WITH_TTL   | 400 bad-ttl, unchanged
            history     | PLAIN           | DELETE     | 204, absent, archived
            history     | LOCK            | PUT        | 204, 'new' a/new gzip never
            archive     | PLAIN           | PUT        | 403 forbidden, unchanged
            """)
    void aPolicyDecidesWhatAPutStores(String policy, Present present, Sent sent, String expected) throws IOException {
        assertThat(result(policy, present, key -> alone(key, sent, sent.text))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            none        | CACHED          | add=1               | 200, '8' a/old br never
            none        | CACHED          | add=1&initialTtl=6h | 200, '8' a/old br never
            none        | CACHED_WITH_TTL | add=1               | 200, '8' a/old br 5h
            none        | FILE            | add=1               | 200, '8' a/old br never
            default-ttl | ABSENT          | add=1&initialTtl=6h | 200, '1' text/plain  6h
            default-ttl | EXPIRING        | add=1&initialTtl=6h | 200, '8' a/old br 5h
            default-ttl | CACHED          | add=1&initialTtl=6h | 200, '8' a/old br 2h
            default-ttl | LARGE_CACHED    | touch&ttl=6h        | 204, 'xxx' a/old br 6h
            cache       | ABSENT          | add=1               | 200, '1' text/plain;kadmos-cache=1  3h
            cache       | CACHED          | add=1               | 200, '8' a/old;kadmos-cache=1 br 5h
            cache       | CACHED          | touch&ttl=6h        | 204, '7' a/old; ;kadmos-cache=1 br 6h
            cache       | PLAIN           | touch&ttl=6h        | 204, '7' a/old br 6h
            cache       | LOCK            | add=100             | 507 quota-exceeded, unchanged
            once        | ABSENT          | add=1               | 409 write-once, absent
            history     | PLAIN           | touch&ttl=6h        | 400 bad-ttl, unchanged
            history     | LOCK            | touch&ttl=6h        | 204, '7' a/old;kadmos-lock=1 br 6h
            """)
    void aPolicyDecidesWhatAnUpdateStores(String policy, Present present, String query, String expected)
            throws IOException {
        assertThat(result(policy, present, key -> status(node.send("POST", "/kv/" + key + "?" + query, ""))))
                .isEqualTo(expected);
    }

    /** Sends a write to a new key, describes the response and what the key holds afterwards, and removes the key. */
    private static String result(String policy, Present present, Function<String, String> write) throws IOException {
        Key key = Key.of(policy + "/" + (100_000 + KEYS.incrementAndGet()));
        store(key, present);
        Optional<Read.Value> before = read(key);
        String status = write.apply(key.text());
        Optional<Read.Value> after = read(key);
        String value = after.map(each -> after.equals(before) ? "unchanged" : describe(key, each)).orElse("absent");
        // A refused write may leave a spare copy of the value that it has not replaced.
        boolean isArchived = policy.equals("history") && !after.equals(before) && !JsonMapper.shared()
                .readTree(node.get("/kv/?prefix=" + key.text().replace("history", "archive")).body()).path("keys")
                .isEmpty();
        assertThat(node.send("DELETE", "/kv/" + key.text(), "").statusCode()).isEqualTo(204);
        return status + ", " + value + (isArchived ? ", archived" : "");
    }

    /** Bypasses the policy, as if the value had been written under an earlier one. */
    private static void store(Key key, Present present) throws IOException {
        if (present == Present.ABSENT) {
            return;
        }
        byte[] bytes = present.text.getBytes(StandardCharsets.US_ASCII);
        String type = "a/old" + present.marks;
        assertThat(store.write(new ClientWrite(Requester.NODE, key, ClientWrite.Kind.PUT,
                WriteOptions.NONE.withTimeToLive(present.hours == 0 ? null : Duration.ofHours(present.hours)),
                bytes.length > Body.MAX_VALUE_BYTES
                        ? new ClientWrite.Upload(new Content(type, "br", bytes.length, new ByteArrayInputStream(bytes)))
                        : new ClientWrite.Put(new Body(type, "br", Bytes.wrap(bytes))))))
                .isInstanceOf(Written.class);
    }

    private static Optional<Read.Value> read(Key key) {
        try (var found = store.read(Requester.NODE, key, Consistency.LINEARIZABLE)) {
            return found.get();
        }
    }

    private static String describe(Key key, Read.Value value) {
        Representation of = Representation.of(value.body());
        String start = node.get("/kv/" + key.text(), "Range: bytes=0-2").body();
        return "'" + start + "' " + of.marks().stored() + " " + of.contentEncoding() + " " + (value.expiresAt() == null
                ? "never"
                : Duration.between(Instant.now(), value.expiresAt()).plusMinutes(30).toHours() + "h");
    }

    private static String alone(String key, Sent sent, String text) {
        return status(sent == Sent.DELETE
                ? node.send("DELETE", "/kv/" + key, "")
                : node.put("/kv/" + key + (sent.ttl == null ? "" : "?ttl=" + sent.ttl), text,
                        "Content-Type: " + sent.type, "Content-Encoding: " + ENCODING));
    }

    private static String inBatch(String key, Sent sent) {
        return status(JsonMapper.shared()
                .readTree(
                        node.send("POST", "/kv/", operation(key, sent), "Content-Type: application/x-ndjson").body()));
    }

    private static String inTransaction(String key, Sent sent) {
        JsonNode response = JsonMapper.shared().readTree(node.send("POST", "/txn",
                "{\"then\":[" + operation(key, sent) + "]}", "Content-Type: application/json").body());
        return status(response.has("results") ? response.path("results").path(0) : response);
    }

    private static String operation(String key, Sent sent) {
        Map<String, String> fields = new LinkedHashMap<>(sent == Sent.DELETE
                ? Map.of("delete", key)
                : Map.of("put", key, "text", sent.text, "contentType", sent.type, "contentEncoding", ENCODING));
        if (sent.ttl != null) {
            fields.put("ttl", sent.ttl);
        }
        return JsonMapper.shared().writeValueAsString(fields);
    }

    private static String status(HttpResponse<String> response) {
        return response.statusCode() < 400
                ? Integer.toString(response.statusCode())
                : status(JsonMapper.shared().readTree(response.body()));
    }

    private static String status(JsonNode result) {
        return (result.path("status").asInt() + " " + result.path("type").asString("").replaceAll(".*/", "")).strip();
    }
}
