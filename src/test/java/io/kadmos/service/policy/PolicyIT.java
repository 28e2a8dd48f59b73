package io.kadmos.service.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.http.RunningGateway;
import io.kadmos.service.ClusterService;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.value.ContentTypes;

/** Tests that the policies hold on every route of a node. */
@Tag("long")
final class PolicyIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LARGE = 2_200_000;
    private static final String POLICIES = """
            policies:
              - {prefix: releases/, quota: 1GB, write-once: {except: [maven-metadata.xml*]}}
              - {prefix: small/, quota: 10KB}
              - {prefix: large/, quota: 3MB}
              - {prefix: busy/, quota: 100KB}
              - {prefix: repeated/, quota: 3MB}
              - {prefix: tofu/, history: {prefix: history/tofu/, keep: 90d}}
              - {prefix: states/, history: {prefix: history/states/, keep: 90d, max-size: 20KB}}
              - {prefix: locks/, quota: 10KB}
              - {prefix: sessions/, default-ttl: 1h}
              - {prefix: cache/, cache-size: 1GB}
            """;

    private static RunningGateway node;
    private static Path file;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("policies.yaml"), "\uFEFF" + POLICIES);
        node = RunningGateway.start("--kadmos.policies.file=" + file);
        await().atMost(TIMEOUT).until(() -> usage("small/") >= 0);
    }

    @AfterAll
    static void stop() {
        try (RunningGateway stopping = node) {
            await().atMost(TIMEOUT).until(() -> stopping.admission().bytes() == 0
                    && stopping.bean(LargeValues.class).memory().chunksInMemory() == 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, LARGE})
    void aWriteOnceKeyAcceptsOnlyTheSameBytes(int length) {
        String path = "/kv/releases/" + length;
        String value = "a".repeat(length);
        String etag = header(node.put(path, value, "Idempotency-Key: 1", "If-None-Match: *"), "ETag");
        assertThat(node.put(path, value, "Idempotency-Key: 1", "If-None-Match: *").statusCode()).isEqualTo(201);
        HttpResponse<String> again = node.put(path, value);
        assertThat(again.statusCode()).isEqualTo(204);
        assertThat(header(again, "ETag")).isEqualTo(etag);
        assertThat(node.stream("PUT", path, new byte[length + 1]).statusCode()).isEqualTo(409);
        assertThat(List.of(node.put(path, value.substring(1) + "b"), node.send("POST", path, "b"),
                node.put(path, "b".repeat(10 * LARGE)),
                node.send("POST", path + "?append", "b"), node.send("POST", path + "?touch&ttl=1ms", ""),
                node.send("PATCH", path, "{}", "Content-Type: application/merge-patch+json"),
                node.send("LOCK", path + "-lock", "me"), node.put(path + "-new?ttl=1h", "b"),
                batch("{\"put\":\"releases/" + length + "\",\"text\":\"b\"}")))
                .allSatisfy(response -> assertThat(response.body()).contains("/problems/write-once", "409"));
        assertThat(header(node.get(path), "ETag")).isEqualTo(etag);
        assertThat(node.send("DELETE", path, "").statusCode()).isEqualTo(204);
    }

    @Test
    void oneOfConcurrentWritersWinsAWriteOnceKeyUnlessItIsExcepted() {
        assertThat(concurrently(8, i -> node.put("/kv/releases/race", "v" + i))).containsOnlyOnce(201)
                .containsOnly(201, 409);
        assertThat(concurrently(2, i -> node.put("/kv/releases/a/maven-metadata.xml.sha1", "v" + i)))
                .containsOnly(201, 204);
    }

    @Test
    void aFullQuotaRejectsOnlyGrowth() {
        String value = "a".repeat(10_240 - PrefixUsage.ROW_BYTES - "small/a".length());
        assertThat(node.put("/kv/small/a", value).statusCode()).isEqualTo(201);
        assertThat(List.of(node.put("/kv/small/b", ""), node.put("/kv/small/a", value + "a"),
                node.send("POST", "/kv/small/a?append", "a"), node.send("POST", "/kv/small/n?add=1", ""),
                batch("{\"put\":\"small/b\",\"text\":\"b\"}")))
                .allSatisfy(response -> assertThat(response.body()).contains("/problems/quota-exceeded", "507",
                        "\"prefix\":\"small/\",\"used\":10240,\"limit\":10240"));
        assertThat(node.management("/actuator/prometheus").body())
                .contains("kadmos_quota_rejections_total{prefix=\"small/\"} 5.0");
        assertThat(node.send("LOCK", "/kv/small/lock", "me").statusCode()).isEqualTo(200);
        assertThat(node.put("/kv/small/a", value).statusCode()).isEqualTo(204);
        node.send("DELETE", "/kv/small/a", "");
        assertThat(node.put("/kv/small/b", "b").statusCode()).isEqualTo(201);
    }

    @Test
    void putsThroughOneNodeNeverExceedAQuota() {
        assertThat(concurrently(40, i -> node.put("/kv/busy/" + i, "a".repeat(10_000)))).containsOnly(201, 507);
        assertThat(usage("busy/")).isBetween(10_000L, 100L << 10);
        assertThat(node.stream("PUT", "/kv/large/a", new byte[LARGE]).statusCode()).isEqualTo(201);
        assertThat(node.stream("PUT", "/kv/large/b", new byte[1_100_000]).statusCode()).isEqualTo(507);
        assertThat(node.stream("PUT", "/kv/large/a", new byte[LARGE]).statusCode()).isEqualTo(204);
    }

    @Test
    void aRepeatedPutReportsItsSuccessWhenItWouldNoLongerFit() {
        List<Supplier<HttpResponse<?>>> puts = List.of(
                () -> node.put("/kv/repeated/small", "a".repeat(500_000), "Idempotency-Key: 1"),
                () -> node.put("/kv/repeated/large", "a".repeat(LARGE), "Idempotency-Key: 2"),
                () -> node.stream("PUT", "/kv/repeated/streamed", new byte[LARGE], "Idempotency-Key: 3"));
        for (var put : puts) {
            HttpResponse<?> first = put.get();
            assertThat(first.statusCode()).isEqualTo(201);
            String path = first.uri().getPath();
            node.send("DELETE", path, "");
            assertThat(node.put("/kv/repeated/other", "a".repeat(3_000_000)).statusCode()).isEqualTo(201);

            HttpResponse<?> repeated = put.get();
            assertThat(repeated.statusCode()).as(path).isEqualTo(201);
            assertThat(header(repeated, "ETag")).isEqualTo(header(first, "ETag"));
            assertThat(node.get(path).statusCode()).isEqualTo(404);
            assertThat(node.put(path, "a".repeat(500_000), "Idempotency-Key: new").statusCode()).isEqualTo(507);
            node.send("DELETE", "/kv/repeated/other", "");
        }
    }

    @Test
    void historyKeepsWhatAnyRouteReplacesOrDeletes() {
        String path = "/kv/tofu/all";
        node.put(path, "a".repeat(LARGE));
        node.put(path, "b".repeat(LARGE));
        node.send("POST", path, "1");
        node.send("POST", path + "?add=1", "", "Idempotency-Key: once");
        assertThat(node.send("POST", path + "?add=1", "", "Idempotency-Key: once").body()).isEqualTo("2");
        assertThat(node.put(path, "x", "If-None-Match: *").statusCode()).isEqualTo(412);
        assertThat(history(path)).hasSize(3);
        batch("{\"put\":\"tofu/all\",\"text\":\"3\"}\n{\"delete\":\"tofu/all\"}");
        node.put(path, "4");
        node.send("UNLOCK", path, "");
        node.put(path, "5");
        node.send("DELETE", path, "");
        assertThat(history(path)).containsExactly("a".repeat(LARGE), "b".repeat(LARGE), "1", "2", "3", "4", "5");
    }

    @Test
    void historySkipsLocksAndRejectsWhatItCouldNotKeep() {
        node.send("LOCK", "/kv/tofu/lock?ttl=1h", "me");
        assertThat(node.send("POST", "/kv/tofu/lock?touch&ttl=1h", "").statusCode()).isEqualTo(204);
        assertThat(node.send("UNLOCK", "/kv/tofu/lock", "me").statusCode()).isEqualTo(200);
        assertThat(history("/kv/tofu/lock")).isEmpty();
        node.put("/kv/tofu/kept", "1");
        assertThat(node.put("/kv/tofu/kept?ttl=1s", "2").body()).contains("bad-ttl");
        assertThat(node.send("POST", "/kv/tofu/kept?touch&ttl=1s", "").body()).contains("bad-ttl");
        assertThat(node.put("/kv/history/tofu/kept/forged", "1").statusCode()).isEqualTo(403);
    }

    @Test
    void aKeyOfTheMaximumLengthHasAHistoryOfItsOwn() {
        String path = "/kv/tofu/" + "%C3%A4".repeat(253);
        node.put(path + "1", "other");
        node.send("DELETE", path + "1", "");
        assertThat(Stream.of("1", "2").map(value -> node.put(path, value).statusCode())).containsExactly(201, 204);
        assertThat(node.send("DELETE", path, "").statusCode()).isEqualTo(204);
        assertThat(history(path)).containsExactly("1", "2");
    }

    @Test
    void aFullHistoryDeletesTheOldestCopiesOfItsLargestKey() {
        for (int i = 0; i < 3; i++) {
            node.put("/kv/states/quiet", "q" + i);
        }
        IntStream.range(0, 200).forEach(i -> node.put("/kv/states/busy", i + " ".repeat(1_000)));
        await().atMost(TIMEOUT).until(() -> usage("history/states/") <= 23_000);
        assertThat(history("/kv/states/quiet")).containsExactly("q0", "q1");
        assertThat(history("/kv/states/busy")).hasSizeGreaterThan(10).last().asString().startsWith("198");
        for (int i = 0; i < 3; i++) {
            node.put("/kv/states/huge", i + " ".repeat(50_000));
        }
        await().atMost(TIMEOUT).until(() -> usage("history/states/") < 60_000);
        assertThat(history("/kv/states/huge")).singleElement().asString().startsWith("1");
        assertThat(history("/kv/states/quiet")).containsExactly("q1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks/", "cache/locks/"})
    void locksBeyondTheLimitOfTheirPrefixHaveASmallAllowance(String prefix) {
        IntFunction<Integer> lock = i -> node.send("LOCK", "/kv/" + prefix + i, "a".repeat(100_000)).statusCode();
        assertThat(node.send("LOCK", "/kv/" + prefix + "large", "a".repeat(1 << 20)).body()).contains("quota-exceeded");
        assertThat(concurrently(8, i -> node.send("LOCK", "/kv/" + prefix + "c" + i, "a".repeat(200_000))))
                .containsOnlyOnce(200).containsOnly(200, 507);
        IntStream.range(0, 8).forEach(i -> node.send("UNLOCK", "/kv/" + prefix + "c" + i, ""));
        assertThat(IntStream.of(0, 1, 2, 0).mapToObj(lock)).containsExactly(200, 200, 507, 200);
        assertThat(node.send("LOCK", "/kv/" + prefix + 0, "b".repeat(100_000)).statusCode()).isEqualTo(423);
        assertThat(node.send("POST", "/kv/" + prefix + "0?append", "a").statusCode()).isEqualTo(507);
        assertThat(node.send("LOCK", "/kv/" + prefix + "small", "me").statusCode()).isEqualTo(200);
        node.send("UNLOCK", "/kv/" + prefix + 0, "");
        assertThat(lock.apply(2)).isEqualTo(200);
        Stream.of("1", "2", "small").forEach(name -> node.send("UNLOCK", "/kv/" + prefix + name, ""));
    }

    /** Version 0.4.0 removes only the cache mark when it copies an entry, and stored white space before a mark. */
    @Test
    void everyStoredContentTypeCanBeRestored() {
        assertThat(Marks.parse("a/b").asCacheEntry(new Marks.CacheEntry(true)).stored().replace(";kadmos-cache=1", ""))
                .matches(ContentTypes::isValid);
        node.put("/kv/typed", "1", "Content-Type: text/plain ;kadmos-lock=1");
        String backup = node.get("/cluster/export?prefix=typed").body();
        assertThat(backup).contains("\"text/plain\"");
        assertThat(node.send("POST", "/cluster/import?existing=replace", backup.replace("text/plain", "text/plain "))
                .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aFormerCacheReportsItsValuesThatStillExpire() throws IOException {
        Files.writeString(file, POLICIES + "  - {prefix: former/, cache-size: 1GB}\n");
        await().atMost(TIMEOUT).until(() -> usage("former/") >= 0);
        node.put("/kv/former/a", "1");
        Files.writeString(file, POLICIES + "  - {prefix: former/, write-once: true}\n");
        await().atMost(TIMEOUT).until(() -> node.get("/cluster/usage").body().contains("\"formerCacheBytes\":137"));
        assertThat(node.put("/kv/former/a", "1").statusCode()).isEqualTo(204);
        assertThat(header(node.get("/kv/former/a"), "Kadmos-Expires-At")).isEmpty();
        assertThat(node.get("/cluster/usage").body()).doesNotContain("formerCacheBytes");
    }

    @Test
    void aDefaultTtlAppliesToNewValuesButNotToLocks() {
        assertThat(header(node.put("/kv/sessions/a", "1"), "Kadmos-Expires-At")).isNotEmpty();
        String first = header(node.send("POST", "/kv/sessions/n?add=1", ""), "Kadmos-Expires-At");
        assertThat(header(node.send("POST", "/kv/sessions/n?add=1", ""), "Kadmos-Expires-At")).isNotEmpty()
                .isEqualTo(first);
        assertThat(header(node.send("LOCK", "/kv/sessions/lock", "me"), "Kadmos-Expires-At")).isEmpty();
    }

    @Test
    void theCacheMarkIsInvisibleAndBackupsOmitCachesUnlessAsked() {
        for (int length : new int[]{LARGE, 100_000}) {
            node.put("/kv/cache/entry", "a".repeat(length), "Content-Type: a/b");
            assertThat(header(node.get("/kv/cache/entry"), "Content-Type")).isEqualTo("a/b");
        }
        assertThat(List.of(node.get("/kv/?prefix=cache/"), batch("{\"get\":\"cache/entry\"}"),
                node.send("PROPFIND", "/kv/cache/", "", "Depth: 1")))
                .allSatisfy(response -> assertThat(response.body()).contains("a/b").doesNotContain("kadmos-cache"));
        HttpResponse<String> backup = node.get("/cluster/export?prefix=cache/");
        assertThat(header(backup, "Kadmos-Caches")).isEqualTo("omitted");
        assertThat(backup.body()).contains("{\"keys\":0}");
        assertThat(node.get("/cluster/export?prefix=cache/&includeCaches").body()).contains("{\"keys\":1}");
    }

    @Test
    void aCacheThatIsAddedLaterEvictsNeitherEarlierValuesNorLocks() throws IOException {
        node.put("/kv/later/earlier?ttl=1h", "1", "Content-Type: a/b;kadmos-cache=1");
        Files.writeString(file, POLICIES + "  - {prefix: later/, cache-size: 100KB}\n");
        await().atMost(TIMEOUT).until(() -> usage("later/") > 0);
        node.send("LOCK", "/kv/later/lock?ttl=1h", "me");
        for (int i = 0; i < 30; i++) {
            assertThat(node.put("/kv/later/" + i, "a".repeat(10_000)).statusCode()).isEqualTo(201);
        }
        await().atMost(TIMEOUT).until(() -> usage("later/") < 110_000);
        assertThat(Stream.of("earlier", "lock", "29", "0").map(name -> node.get("/kv/later/" + name).statusCode()))
                .containsExactly(200, 200, 200, 404);
    }

    @Test
    void aMistakeIsReportedAndLeavesTheLastValidPoliciesInForce() throws IOException {
        Files.writeString(file, "policies:\n  - {prefix: a/, qouta: 1MB}\n");
        await().atMost(TIMEOUT).until(() -> node.get("/cluster/usage").body()
                .contains("line 2: a policy has an unknown member"));
        assertThat(node.management("/actuator/prometheus").body()).contains("kadmos_policies_file_invalid 1");
        assertThat(node.send("LOCK", "/kv/releases/lock", "me").statusCode()).isEqualTo(409);
        Files.writeString(file, POLICIES);
        await().atMost(TIMEOUT).until(() -> !node.get("/cluster/usage").body().contains("fileError"));
    }

    private static List<String> history(String path) {
        return JsonMapper.shared().readTree(node.get("/kv/?prefix=" + header(node.get(path), "Kadmos-History")).body())
                .path("keys").valueStream()
                .map(entry -> node.get("/kv/" + entry.path("key").asString().replace("ä", "%C3%A4")).body())
                .toList();
    }

    private static long usage(String prefix) {
        PrefixUsage usage = node.bean(ClusterService.class).usage().prefixes().get(prefix);
        return usage == null ? -1 : usage.bytes();
    }

    private static List<Integer> concurrently(int count, IntFunction<HttpResponse<String>> request) {
        return IntStream.range(0, count).boxed()
                .gather(Gatherers.mapConcurrent(count, i -> request.apply(i).statusCode())).toList();
    }

    private static HttpResponse<String> batch(String lines) {
        return node.send("POST", "/kv/", lines, "Content-Type: application/x-ndjson");
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }
}
