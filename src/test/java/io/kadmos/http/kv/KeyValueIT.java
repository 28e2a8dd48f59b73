package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;

/** Tests the whole contract of {@code /kv/{key}} on a single-node cluster. Each test uses its own keys. */
final class KeyValueIT {

    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--kadmos.limits.max-value-bytes=1MB");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void createsReplacesReadsAndDeletes() {
        HttpResponse<String> created = gateway.put("/kv/life", "one", "Content-Type: text/plain; charset=\"utf-8\"");
        assertThat(created.statusCode()).isEqualTo(201);
        assertThat(header(created, "ETag")).isEqualTo('"' + header(created, "Kadmos-Version") + '"');
        assertThat(header(created, "Kadmos-Replicas")).isEqualTo("1/1");
        assertThat(gateway.put("/kv/life", "two").statusCode()).isEqualTo(204);
        HttpResponse<String> read = gateway.get("/kv/life");
        assertThat(read.body()).isEqualTo("two");
        assertThat(header(read, "Content-Type")).isEqualTo("application/octet-stream");
        assertThat(header(read, "Cache-Control")).isEqualTo("no-cache");
        assertThat(header(read, "X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(header(read, "Last-Modified")).endsWith(" GMT");
        assertThat(header(read, "ETag")).isNotEqualTo(header(created, "ETag"));
        assertThat(gateway.send("DELETE", "/kv/life", "").statusCode()).isEqualTo(204);
        assertThat(gateway.send("DELETE", "/kv/life", "").statusCode()).isEqualTo(204);
        assertProblem(gateway.get("/kv/life"), 404, "not-found");
    }

    @Test
    void reportsTheContentTypeAsItWasStored() {
        gateway.put("/kv/type", "x", "Content-Type: text/plain; charset=\"utf-8\"; a=b");
        assertThat(header(gateway.get("/kv/type"), "Content-Type")).isEqualTo("text/plain; charset=\"utf-8\"; a=b");
        gateway.put("/kv/type", "a=b", "Content-Type: application/x-www-form-urlencoded");
        assertThat(gateway.get("/kv/type").body()).isEqualTo("a=b");
    }

    @Test
    void reportsTheContentEncodingInAnotherHeaderWithKeepEncoded() {
        gateway.put("/kv/kept-encoded", "x", "Content-Encoding: gzip");
        for (String method : new String[]{"GET", "HEAD"}) {
            HttpResponse<String> read = gateway.send(method, "/kv/kept-encoded?keepEncoded", "");
            assertThat(header(read, "Kadmos-Content-Encoding")).isEqualTo("gzip");
            assertThat(read.headers().firstValue("Content-Encoding")).isEmpty();
        }
    }

    @Test
    void reportsTheContentEncodingAsItWasStored() {
        String first = header(gateway.put("/kv/encoded", "x", "Content-Encoding: gzip"), "ETag");
        HttpResponse<String> read = gateway.get("/kv/encoded");
        assertThat(header(read, "Content-Encoding")).isEqualTo("gzip");
        assertThat(read.body()).isEqualTo("x");
        assertThat(header(gateway.send("HEAD", "/kv/encoded", ""), "Content-Encoding")).isEqualTo("gzip");
        assertThat(header(gateway.get("/kv/encoded?consistency=local", "Range: bytes=0-0"), "Content-Encoding"))
                .isEqualTo("gzip");
        String second = header(gateway.put("/kv/encoded", "x"), "ETag");
        assertThat(second).isNotEqualTo(first);
        HttpResponse<String> plain = gateway.get("/kv/encoded", "If-None-Match: " + first);
        assertThat(plain.statusCode()).isEqualTo(200);
        assertThat(plain.headers().firstValue("Content-Encoding")).isEmpty();
        String longestType = "a/" + "b".repeat(125);
        gateway.put("/kv/encoded", "x", "Content-Type: " + longestType, "Content-Encoding: " + "e".repeat(64));
        assertThat(header(gateway.get("/kv/encoded"), "Content-Encoding")).isEqualTo("e".repeat(64));
        assertThat(header(gateway.get("/kv/encoded"), "Content-Type")).isEqualTo(longestType);
    }

    @Test
    void headIsGetWithoutABody() {
        gateway.put("/kv/head", "12345");
        HttpResponse<String> head = gateway.send("HEAD", "/kv/head", "");
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(header(head, "Content-Length")).isEqualTo("5");
        assertThat(head.body()).isEmpty();
        assertThat(gateway.send("HEAD", "/kv/head-absent", "").statusCode()).isEqualTo(404);
    }

    @Test
    void takesSlashesInEveryFormForTheSameKey() {
        gateway.put("/kv/a/b/c", "x");
        assertThat(gateway.get("/kv/a%2Fb%2fc").body()).isEqualTo("x");
        assertThat(gateway.get("/kv/a/b/c/").statusCode()).isEqualTo(404);
        assertThat(gateway.get("/kv/a//b/c").statusCode()).isEqualTo(404);
    }

    @Test
    void storesEmptyAndMaximumSizeValues() {
        assertThat(gateway.put("/kv/empty", "").statusCode()).isEqualTo(201);
        assertThat(gateway.get("/kv/empty").body()).isEmpty();
        String largest = "x".repeat(1 << 20);
        assertThat(gateway.put("/kv/largest", largest).statusCode()).isEqualTo(201);
        assertThat(gateway.get("/kv/largest").body()).isEqualTo(largest);
    }

    @Test
    void rejectsValuesAboveTheSizeLimit() {
        HttpResponse<String> refused = gateway.put("/kv/too-large", "x".repeat((1 << 20) + 1));
        assertProblem(refused, 413, "value-too-large");
        assertThat(refused.body()).contains("\"limit\":1048576", "\"size\":1048577", "\"outcome\":\"not-applied\"",
                "\"retryable\":false");
        assertThat(gateway.get("/kv/too-large").statusCode()).isEqualTo(404);
    }

    @Test
    void comparesAndSets() {
        String first = header(gateway.put("/kv/cas", "1"), "ETag");
        HttpResponse<String> second = gateway.put("/kv/cas", "2", "If-Match: " + first);
        assertThat(second.statusCode()).isEqualTo(204);
        HttpResponse<String> late = gateway.put("/kv/cas", "3", "If-Match: " + first);
        assertProblem(late, 412, "precondition-failed");
        assertThat(header(late, "ETag")).isEqualTo(header(second, "ETag"));
        assertThat(gateway.put("/kv/cas", "4", "If-None-Match: *").statusCode()).isEqualTo(412);
        assertThat(gateway.put("/kv/cas", "4", "If-Match: W/" + header(second, "ETag")).statusCode()).isEqualTo(412);
        assertThat(gateway.send("DELETE", "/kv/cas", "", "If-Match: " + first).statusCode()).isEqualTo(412);
        assertThat(gateway.send("DELETE", "/kv/cas", "", "If-Match: *").statusCode()).isEqualTo(204);
        HttpResponse<String> gone = gateway.put("/kv/cas", "5", "If-Match: *");
        assertThat(gone.statusCode()).isEqualTo(412);
        assertThat(gone.headers().firstValue("ETag")).isEmpty();
        assertThat(gateway.put("/kv/cas", "5", "If-None-Match: *").statusCode()).isEqualTo(201);
    }

    @Test
    void readsConditionally() {
        String tag = header(gateway.put("/kv/conditional", "x"), "ETag");
        String date = header(gateway.get("/kv/conditional"), "Last-Modified");
        ZonedDateTime later = ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).plusSeconds(3);
        String laterDate = DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US).format(later);
        HttpResponse<String> same = gateway.get("/kv/conditional", "If-None-Match: \"other\", W/" + tag);
        assertThat(same.statusCode()).isEqualTo(304);
        assertThat(header(same, "ETag")).isEqualTo(tag);
        assertThat(gateway.get("/kv/conditional", "If-None-Match: \"other\"").statusCode()).isEqualTo(200);
        assertThat(gateway.get("/kv/conditional", "If-Match: \"other\"").statusCode()).isEqualTo(412);
        assertThat(gateway.get("/kv/conditional", "If-Modified-Since: " + laterDate).statusCode()).isEqualTo(304);
        assertThat(gateway.get("/kv/conditional", "If-Unmodified-Since: Sun, 06 Nov 1994 08:49:37 GMT").statusCode())
                .isEqualTo(412);
        assertThat(gateway.get("/kv/conditional", "If-None-Match: \"other\"", "If-Modified-Since: " + laterDate)
                .statusCode()).isEqualTo(200);
        assertThat(gateway.get("/kv/conditional-absent", "If-Match: *").statusCode()).isEqualTo(404);
        String long850 = DateTimeFormatter.ofPattern("EEEE, dd-MMM-yy HH:mm:ss 'GMT'", Locale.US)
                .withZone(ZoneOffset.UTC).format(later);
        assertThat(gateway.get("/kv/conditional", "If-Modified-Since: " + long850).statusCode()).isEqualTo(304);
        assertThat(gateway.get("/kv/conditional", "If-Unmodified-Since: Sun Nov  6 08:49:37 1994").statusCode())
                .isEqualTo(412);
        for (String elsewhere : List.of("Fri Jan  1 00:00:00 2100 +0100", "Fri, 01 Jan 2100 00:00:00 CST",
                laterDate + ", " + laterDate)) {
            assertThat(gateway.get("/kv/conditional", "If-Modified-Since: " + elsewhere).statusCode()).isEqualTo(200);
        }
        HttpResponse<String> late = gateway.get("/kv/conditional", "If-Match: " + tag,
                "If-Unmodified-Since: Sun, 06 Nov 1994 08:49:37 GMT");
        assertThat(late.statusCode()).isEqualTo(200);
        assertThat(DateTimeFormatter.RFC_1123_DATE_TIME.parse(header(late, "Date"), Instant::from))
                .isAfterOrEqualTo(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from));
    }

    @Test
    void aValueRewrittenAtOnceIsModified() {
        gateway.put("/kv/rewritten", "old");
        String date = header(gateway.get("/kv/rewritten"), "Last-Modified");
        gateway.put("/kv/rewritten", "new");
        assertThat(gateway.get("/kv/rewritten", "If-Modified-Since: " + date).body()).isEqualTo("new");
    }

    @Test
    void aTagOfAWriteWinsOverADate() {
        String old = "If-Unmodified-Since: Sun, 06 Nov 1994 08:49:37 GMT";
        String tag = header(gateway.put("/kv/dated", "x"), "ETag");
        assertThat(gateway.put("/kv/dated", "y", old).statusCode()).isEqualTo(400);
        assertThat(gateway.put("/kv/dated", "y", "If-None-Match: \"x\"", old).statusCode()).isEqualTo(400);
        assertThat(gateway.put("/kv/dated", "y", "If-Match: \"x\"", old).statusCode()).isEqualTo(412);
        assertThat(gateway.put("/kv/dated", "y", "If-Match: " + tag, old).statusCode()).isEqualTo(204);
        assertThat(gateway.put("/kv/dated", "z", "If-Modified-Since: Fri, 01 Jan 2100 00:00:00 GMT").statusCode())
                .isEqualTo(204);
        assertThat(gateway.send("DELETE", "/kv/dated", "", "If-Match: *", old).statusCode()).isEqualTo(204);
    }

    @Test
    void readsAPart() {
        String tag = header(gateway.put("/kv/part", "0123456789"), "ETag");
        HttpResponse<String> part = gateway.get("/kv/part", "Range: bytes=2-4");
        assertThat(part.statusCode()).isEqualTo(206);
        assertThat(part.body()).isEqualTo("234");
        assertThat(header(part, "Content-Range")).isEqualTo("bytes 2-4/10");
        HttpResponse<String> behind = gateway.get("/kv/part", "Range: bytes=10-");
        assertProblem(behind, 416, "range-not-satisfiable");
        assertThat(header(behind, "Content-Range")).isEqualTo("bytes */10");
        assertThat(gateway.get("/kv/part", "Range: bytes=0-1", "If-Range: " + tag).statusCode()).isEqualTo(206);
        assertThat(gateway.get("/kv/part", "Range: bytes=0-1", "If-Range: \"old\"").body()).isEqualTo("0123456789");
    }

    @Test
    @Tag("long")
    void expiresAValueAfterItsTtl() {
        HttpResponse<String> put = gateway.put("/kv/expiring?ttl=150ms", "x");
        assertThat(Instant.parse(header(put, "Kadmos-Expires-At"))).isAfter(Instant.now().minusSeconds(5));
        long deadline = System.nanoTime() + 10_000_000_000L;
        while (gateway.get("/kv/expiring").statusCode() != 404) {
            assertThat(System.nanoTime()).isLessThan(deadline);
        }
        HttpResponse<String> kept = gateway.put("/kv/kept?ttl=1h", "x");
        assertThat(header(gateway.get("/kv/kept"), "Kadmos-Expires-At")).isEqualTo(header(kept, "Kadmos-Expires-At"));
    }

    @Test
    void appliesARetryOnce() {
        HttpResponse<String> first = gateway.put("/kv/retried", "1", "Idempotency-Key: k1");
        gateway.put("/kv/retried", "2");
        HttpResponse<String> retry = gateway.put("/kv/retried", "other", "Idempotency-Key: k1");
        assertThat(retry.statusCode()).isEqualTo(201);
        assertThat(header(retry, "ETag")).isEqualTo(header(first, "ETag"));
        assertThat(gateway.get("/kv/retried").body()).isEqualTo("2");
    }

    @Test
    void appliesARetryOnceHoweverManyOthersCameBetween() {
        HttpResponse<String> old = gateway.put("/kv/retried-late", "0");
        String unchanged = "If-Match: " + header(old, "ETag");
        HttpResponse<String> first = gateway.put("/kv/retried-late", "1", "Idempotency-Key: k1", unchanged);
        for (int i = 0; i < 20; i++) {
            gateway.put("/kv/retried-late", "later", "Idempotency-Key: other-" + i);
        }
        HttpResponse<String> retry = gateway.put("/kv/retried-late", "1", "Idempotency-Key: k1", unchanged);
        assertThat(retry.statusCode()).isEqualTo(204);
        assertThat(header(retry, "ETag")).isEqualTo(header(first, "ETag"));
        assertThat(gateway.get("/kv/retried-late").body()).isEqualTo("later");
        assertThat(gateway.get("/cluster/export").body()).contains("retried-late").doesNotContain("\\u0000");
    }

    @Test
    void readsOneReplicaIfAsked() {
        gateway.put("/kv/local", "x");
        assertThat(header(gateway.get("/kv/local?consistency=local"), "Kadmos-Consistency")).isEqualTo("local");
        assertThat(gateway.get("/kv/local?consistency=linearizable").headers().firstValue("Kadmos-Consistency"))
                .isEmpty();
        HttpResponse<String> absent = gateway.get("/kv/local-absent?consistency=local");
        assertThat(absent.statusCode()).isEqualTo(404);
        assertThat(header(absent, "Kadmos-Consistency")).isEqualTo("local");
    }

    @ParameterizedTest
    @CsvSource({"PUT,/kv/bad?ttl=0,bad-ttl", "PUT,/kv/bad?ttl=soon,bad-ttl", "PUT,/kv/bad?TTL=1s,bad-request",
            "PUT,/kv/bad?ttl=1s&ttl=1s,bad-request",
            "GET,/kv/bad?consistency=strong,bad-request", "GET,/kv/bad?consistency=local&consistency=local,bad-request",
            "DELETE,/kv/bad?consistency=odd,bad-request", "PUT,/kv/bad?append,bad-request",
            "DELETE,/kv/bad?ttl=1s,bad-request", "GET,/kv/%zz,bad-key", "PUT,/kv/%FF,bad-key",
            "PUT,/kv/,bad-key", "GET,/kv/?limit=0,bad-request",
            "GET,/kv/a/../b,bad-key", "GET,/kv/a/%2e%2e/b,bad-key", "GET,/cluster/placement,bad-request",
            "GET,/cluster/placement?key=%0A,bad-key", "GET,/cluster/placement?key=%ff,bad-request",
            "GET,/cluster/explain?key=%C3,bad-request", "GET,/cluster/nodes?x=%c0%af,bad-request",
            "GET,/cluster/%ff,bad-request", "GET,/console/%ff,bad-request", "GET,/kv/a?%ff,bad-request",
            "GET,/kv/%ed%a0%80,bad-key"})
    void refusesBadRequests(String method, String path, String slug) throws Exception {
        String reply = gateway.raw((method + " " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n"
                + "Connection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII),
                Duration.ofSeconds(5));
        assertThat(reply).startsWith("HTTP/1.1 400").contains("\"type\":\"/problems/" + slug + "\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"If-Match: abc", "If-None-Match: \"a", "If-Unmodified-Since: Sun, 06 Nov 1994 08:49:37 GMT",
            "Content-Range: bytes 0-1/2", "Content-Type: nonsense", "Content-Encoding: a b",
            "Content-Encoding: 7890123456789012345678901234567890123456789012345678901234567890x",
            "Idempotency-Key: a b"})
    void refusesBadHeadersOfAWrite(String header) {
        assertProblem(gateway.put("/kv/bad-header", "x", header), 400, "bad-request");
        assertThat(gateway.get("/kv/bad-header").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({"GET,/kv/policed,200", "HEAD,/kv/policed,200", "PUT,/kv/policed,204", "GET,/kv/policed?add=1,400",
            "DELETE,/kv/policed-absent,204", "GET,/kv/policed-absent,404", "POST,/kv/policed?add=1,409",
            "GET,/kv/%zz,400",
            "GET,/kv/../a,400", "GET,/kv,400"})
    void runsNothingOfAValueInABrowser(String method, String path, int status) throws Exception {
        gateway.put("/kv/policed", "<script>alert(1)</script>", "Content-Type: text/html");
        String reply = gateway.raw((method + " " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n"
                + "Connection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII), Duration.ofSeconds(5));
        assertThat(reply).startsWith("HTTP/1.1 " + status).contains("\r\nX-Content-Type-Options: nosniff\r\n",
                "\r\nContent-Security-Policy: sandbox; default-src 'none'; frame-ancestors 'none'\r\n",
                "\r\nCross-Origin-Resource-Policy: same-origin\r\n");
    }

    @Test
    void leavesTheConsoleItsOwnPolicy() {
        assertThat(header(gateway.get("/console/"), "Content-Security-Policy")).contains("script-src 'self'")
                .doesNotContain("sandbox");
        assertThat(header(gateway.get("/cluster"), "Content-Security-Policy"))
                .isEqualTo("default-src 'none'; frame-ancestors 'none'");
    }

    @Test
    void keepsConnectionsForLongerThanCommonBalancers() throws Exception {
        String reply = gateway.raw("GET /cluster HTTP/1.1\r\nHost: x\r\nConnection: keep-alive\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII), Duration.ofSeconds(1));
        assertThat(reply).contains("\r\nKeep-Alive: timeout=75\r\n");
    }

    @Test
    void eventsHaveIdsAndARetryInterval() {
        HttpResponse<Stream<String>> events = gateway.lines("/cluster/events");
        assertThat(events.headers().firstValue("X-Accel-Buffering")).contains("no");
        try (Stream<String> lines = events.body()) {
            assertThat(lines.limit(3).toList()).satisfiesExactly(
                    retry -> assertThat(retry).isEqualTo("retry: 3000"),
                    id -> assertThat(id).matches("id: [0-9]+-1"),
                    event -> assertThat(event).isEqualTo("event: snapshot"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PROPPATCH", "TRACE", "FOO"})
    void allowsNoOtherMethod(String method) throws Exception {
        String reply = gateway.raw((method + " /kv/a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII), Duration.ofSeconds(5));
        assertThat(reply).startsWith("HTTP/1.1 405").contains(
                "\r\nAllow: GET, HEAD, PUT, POST, PATCH, DELETE, LOCK, UNLOCK, PROPFIND, MKCOL, COPY, MOVE,"
                        + " OPTIONS\r\n",
                "/problems/method-not-allowed");
    }

    @Test
    void describesTheCluster() {
        String cluster = gateway.get("/cluster").body();
        assertThat(cluster).contains("\"name\":\"kadmos\"", "\"name\":\"alone\"", "\"state\":\"active\"", "\"nodes\":1",
                "\"replicationFactor\":3", "\"slots\":{\"total\":4096,\"active\":4096,\"moving\":0");
        assertThat(gateway.get("/cluster/nodes").body()).contains("\"self\":true", "\"rttMillis\":null",
                "\"slots\":4096");
        assertThat(gateway.get("/cluster/routing-table").body()).contains("{\"self\":\"",
                "\"buckets\":[{\"prefix\":\"\",\"contacts\":[],\"replacements\":[],\"refreshed\":\"20");
        String version = header(gateway.put("/kv/placed", "x"), "Kadmos-Version");
        assertThat(gateway.get("/cluster/placement?key=placed").body()).contains("\"key\":\"placed\"", "\"epoch\":1",
                "\"name\":\"alone\"", "\"version\":\"" + version + "\"");
        assertProblem(gateway.get("/nothing"), 404, "unknown-path");
    }

    @Test
    void showsHealthAndMetersWithoutKeys() {
        gateway.put("/kv/metered", "x");
        assertThat(gateway.management("/actuator/health/liveness").body()).contains("\"status\":\"UP\"");
        assertThat(gateway.management("/actuator/health/readiness").body()).contains("\"reason\":\"ready\"");
        assertThat(gateway.management("/actuator/info").statusCode()).isEqualTo(200);
        String meters = gateway.management("/actuator/prometheus").body();
        assertThat(meters).contains("uri=\"/kv/{key}\"", "kadmos_datagrams_total{direction=\"sent\"}",
                "kadmos_kv_operations_seconds_count{operation=\"put\",outcome=\"written\"}",
                "kadmos_in_flight_requests").doesNotContain("metered");
    }

    private static void assertProblem(HttpResponse<String> response, int status, String slug) {
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(header(response, "Content-Type")).isEqualTo("application/problem+json");
        assertThat(response.body()).contains("\"type\":\"/problems/" + slug + "\"", "\"status\":" + status,
                "\"title\":\"", "\"detail\":\"", "\"instance\":\"" + response.uri().getRawPath() + "\"");
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }
}
