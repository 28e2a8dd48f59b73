package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.service.value.MergePatch;

/** Tests atomic updates of a value over HTTP. */
final class UpdateIT {

    private static final String MERGE = "Content-Type: application/merge-patch+json";

    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void acceptsTrueAsTheValueOfAFlag() {
        assertThat(post("/kv/flagged?append=true").statusCode()).isEqualTo(201);
        assertThat(post("/kv/flagged?touch=True&ttl=1h").statusCode()).isEqualTo(204);
    }

    @Test
    void incrementsAnAbsentKeyAndReturnsTheSum() {
        HttpResponse<String> first = post("/kv/visits?add=5");
        assertThat(first.statusCode()).isEqualTo(200);
        assertThat(first.body()).isEqualTo("5");
        HttpResponse<String> second = post("/kv/visits?add=-7");
        assertThat(second.statusCode()).isEqualTo(200);
        assertThat(second.body()).isEqualTo("-2");
        assertThat(gateway.get("/kv/visits").body()).isEqualTo("-2");
        assertThat(gateway.get("/kv/visits").headers().firstValue("ETag"))
                .isEqualTo(second.headers().firstValue("ETag"));
    }

    @Test
    void countsEachAdditionOnceHoweverManyClientsAdd() throws InterruptedException {
        ConcurrentSkipListSet<Integer> sums = new ConcurrentSkipListSet<>();
        List<Thread> clients = IntStream.range(0, 8).mapToObj(_ -> Thread.startVirtualThread(() -> {
            for (int i = 0; i < 25; i++) {
                sums.add(Integer.valueOf(post("/kv/busy?add=1").body()));
            }
        })).toList();
        for (Thread client : clients) {
            client.join();
        }
        assertThat(sums).hasSize(200);
        assertThat(sums.last()).isEqualTo(200);
    }

    @Test
    void countsARetryOnce() {
        post("/kv/paid?add=10", "Idempotency-Key: bill-1");
        assertThat(post("/kv/paid?add=10", "Idempotency-Key: bill-1").body()).isEqualTo("10");
        post("/kv/paid?add=1");
        HttpResponse<String> late = post("/kv/paid?add=10", "Idempotency-Key: bill-1");
        assertThat(late.statusCode()).as("the sum of then is not known any more").isEqualTo(201);
        assertThat(gateway.get("/kv/paid").body()).isEqualTo("11");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "9223372036854775807 | add=1  | the sum must fit in a signed 64-bit integer",
            "blue                | add=1  | must be a signed 64-bit decimal integer",
            "1.5                 | add=1  | must be a signed 64-bit decimal integer"})
    void rejectsAnInvalidNumber(String value, String change, String why) {
        gateway.put("/kv/word", value);
        HttpResponse<String> reply = post("/kv/word?" + change);
        assertThat(reply.statusCode()).isEqualTo(409);
        assertThat(reply.body()).contains("/problems/unsuitable-value", why);
        assertThat(gateway.get("/kv/word").body()).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({"''", "add=", "add=x", "add=1&append", "append=x", "touch", "touch=1&ttl=1s", "sub=1", "append=false",
            "add=9223372036854775808", "add=1&add=1", "touch&ttl=0"})
    void rejectsAnInvalidChange(String query) {
        assertThat(post("/kv/none?" + query).statusCode()).isEqualTo(400);
        assertThat(gateway.get("/kv/none").statusCode()).isEqualTo(404);
    }

    @Test
    void appendKeepsTypeAndExpiry() {
        gateway.put("/kv/log?ttl=1h", "one\n", "Content-Type: text/x-log");
        HttpResponse<String> appended = gateway.send("POST", "/kv/log?append", "two\n");
        assertThat(appended.statusCode()).isEqualTo(204);
        assertThat(appended.headers().firstValue("Kadmos-Expires-At")).isPresent();
        HttpResponse<String> all = gateway.get("/kv/log");
        assertThat(all.body()).isEqualTo("one\ntwo\n");
        assertThat(all.headers().firstValue("Content-Type")).contains("text/x-log");
    }

    @Test
    void aLockIsCreatedTouchedAndFenced() {
        String lock = "/kv/lock?ttl=30s";
        HttpResponse<String> mine = gateway.put(lock, "me", "If-None-Match: *");
        assertThat(gateway.put(lock, "you", "If-None-Match: *").statusCode()).isEqualTo(412);
        String tag = mine.headers().firstValue("ETag").orElseThrow();
        HttpResponse<String> touched = post("/kv/lock?touch&ttl=60s", "If-Match: " + tag);
        assertThat(touched.statusCode()).isEqualTo(204);
        assertThat(gateway.get("/kv/lock").body()).isEqualTo("me");
        gateway.send("DELETE", "/kv/lock", "");
        HttpResponse<String> yours = gateway.put(lock, "you", "If-None-Match: *");
        assertThat(yours.statusCode()).isEqualTo(201);
        assertThat(List.of(fence(mine), fence(touched), fence(yours))).isSorted().doesNotHaveDuplicates();
    }

    /** The examples of RFC 7396, appendix A. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
            "{\"a\":\"b\"} | {\"a\":\"c\"} | {\"a\":\"c\"}",
            "{\"a\":\"b\"} | {\"b\":\"c\"} | {\"a\":\"b\",\"b\":\"c\"}",
            "{\"a\":\"b\"} | {\"a\":null} | {}", "{\"a\":\"b\",\"b\":\"c\"} | {\"a\":null} | {\"b\":\"c\"}",
            "{\"a\":[\"b\"]} | {\"a\":\"c\"} | {\"a\":\"c\"}", "{\"a\":\"c\"} | {\"a\":[\"b\"]} | {\"a\":[\"b\"]}",
            "{\"a\":{\"b\":\"c\"}} | {\"a\":{\"b\":\"d\",\"c\":null}} | {\"a\":{\"b\":\"d\"}}",
            "{\"a\":[{\"b\":\"c\"}]} | {\"a\":[1]} | {\"a\":[1]}", "[\"a\",\"b\"] | [\"c\",\"d\"] | [\"c\",\"d\"]",
            "{\"a\":\"b\"} | [\"c\"] | [\"c\"]", "{\"a\":\"foo\"} | null | null", "{\"a\":\"foo\"} | \"bar\" | \"bar\"",
            "{\"e\":null} | {\"a\":1} | {\"e\":null,\"a\":1}", "[1,2] | {\"a\":\"b\",\"c\":null} | {\"a\":\"b\"}",
            "{} | {\"a\":{\"bb\":{\"ccc\":null}}} | {\"a\":{\"bb\":{}}}",
            "{\"n\":12345678901234567890.10} | {\"a\":1} | {\"n\":12345678901234567890.10,\"a\":1}"})
    void mergesAsTheStandardSays(String value, String patch, String merged) {
        gateway.put("/kv/json", value, "Content-Type: application/json");
        assertThat(gateway.send("PATCH", "/kv/json", patch, MERGE).statusCode()).isEqualTo(204);
        HttpResponse<String> now = gateway.get("/kv/json");
        assertThat(now.body()).isEqualTo(merged);
        assertThat(now.headers().firstValue("Content-Type")).contains("application/json");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e9999999999", "-0.0", "1.5e1", "0.00000001", "-0"})
    void mergesNumbersAsTheyAreWritten(String number) {
        gateway.put("/kv/numbers", "{\"a\":[" + number + "]}");
        assertThat(gateway.send("PATCH", "/kv/numbers", "{\"b\":" + number + "}", MERGE).statusCode()).isEqualTo(204);
        assertThat(gateway.get("/kv/numbers").body()).isEqualTo("{\"a\":[" + number + "],\"b\":" + number + "}");
    }

    @Test
    void anInitialTtlStartsAWindowThatLaterAdditionsDoNotExtend() {
        String end = post("/kv/window?add=1&initialTtl=1h").headers().firstValue("Kadmos-Expires-At").orElseThrow();
        HttpResponse<String> second = post("/kv/window?add=1&initialTtl=2h");
        assertThat(second.body()).isEqualTo("2");
        assertThat(second.headers().firstValue("Kadmos-Expires-At")).contains(end);
        gateway.send("DELETE", "/kv/window", "");
        assertThat(post("/kv/window?append&initialTtl=2h").headers().firstValue("Kadmos-Expires-At").orElseThrow())
                .isGreaterThan(end);
        assertThat(post("/kv/window?add=1&initialTtl=1h&ttl=1h").statusCode()).isEqualTo(400);
        assertThat(post("/kv/window?add=1&initialTtl=0").body()).contains("bad-ttl");
    }

    @Test
    void aValueStaysPatchableUpToTheLargestSize() {
        gateway.put("/kv/large", "{}");
        List<Integer> statuses = IntStream.range(0, 18).mapToObj(i -> gateway.send("PATCH", "/kv/large",
                "{\"m" + i + "\":\"" + "x".repeat(60_000) + "\"}", MERGE).statusCode()).toList();
        assertThat(statuses.subList(0, 17)).containsOnly(204);
        assertThat(statuses.getLast()).isEqualTo(413);
        assertThat(gateway.send("PATCH", "/kv/large", "{\"m0\":null}", MERGE).statusCode()).isEqualTo(204);
        assertThat(gateway.get("/kv/large").body()).startsWith("{\"m1\":");
    }

    @Test
    void rejectsAPatchAboveItsLimit() {
        String large = "{\"b\":\"" + "x".repeat(MergePatch.MAX_BYTES) + "\"}";
        assertThat(gateway.send("PATCH", "/kv/json", large, MERGE).statusCode()).isEqualTo(413);
    }

    private static long fence(HttpResponse<String> reply) {
        return Long.parseLong(reply.headers().firstValue("Kadmos-Fence").orElseThrow());
    }

    private static HttpResponse<String> post(String path, String... headers) {
        return gateway.send("POST", path, "", headers);
    }
}
