package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.http.RunningGateway;

/** Every route with every parameter and condition: it takes effect, is harmless, or is rejected by name. */
final class ParametersIT {

    private static final String LINES = "application/x-ndjson";
    private static final String NO_ID = "0".repeat(40);
    private static final String LONG_AGO = "Sun, 06 Nov 1994 08:49:37 GMT";
    private static final List<String> PARAMETERS = List.of("ttl=1h", "initialTtl=1h", "add=1", "append", "touch",
            "wait=1ms", "follow", "values", "since=1-0000000000000001", "prefix=a", "after=a", "delimiter=/",
            "limit=1", "existing=keep", "partial", "confirm=" + NO_ID, "ifMatch=a", "If-None-Match=*", "expires=60",
            "lockkey=a&ID=b", "cas=0", "utm_source=x");
    private static final String HARMLESS = "_=123&consistency=linearizable";

    private static RunningGateway gateway;

    /**
     * A valid request.
     *
     * @param accepted the parameters that select or modify the operation, separated by spaces
     */
    record Route(String method, String target, String accepted, String type, String body) {

        Route(String method, String target, String accepted) {
            this(method, target, accepted, "text/plain", "");
        }

        HttpResponse<String> send(String query, String... headers) {
            return gateway.send(method, target + (target.contains("?") ? "&" : "?") + query, body,
                    Stream.concat(Stream.of("Content-Type: " + type), Stream.of(headers)).toArray(String[]::new));
        }
    }

    static Stream<Route> readsOfOneKey() {
        return Stream.of(new Route("GET", "/kv/k", ""), new Route("HEAD", "/kv/k", ""));
    }

    static Stream<Route> writesOfOneKey() {
        return Stream.of(new Route("PUT", "/kv/k", "ttl"), new Route("DELETE", "/kv/k", ""),
                new Route("POST", "/kv/k?add=1", "ttl initialTtl"),
                new Route("POST", "/kv/k?append", "ttl initialTtl"), new Route("POST", "/kv/k?touch&ttl=2h", ""),
                new Route("PATCH", "/kv/k", "ttl", "application/merge-patch+json", "2"));
    }

    static Stream<Route> otherRoutes() {
        return Stream.of(new Route("GET", "/kv/", "prefix after delimiter limit follow values"),
                new Route("POST", "/kv/", "", LINES, "{\"get\":\"k\"}"),
                new Route("GET", "/cluster", ""), new Route("GET", "/cluster/nodes", ""),
                new Route("GET", "/cluster/routing-table", ""), new Route("GET", "/cluster/placement?key=k", ""),
                new Route("GET", "/cluster/lookup?key=k", ""), new Route("GET", "/cluster/explain?key=k", ""),
                new Route("GET", "/cluster/stop-check", ""), new Route("GET", "/cluster/replication", ""),
                new Route("GET", "/cluster/drain", ""), new Route("GET", "/cluster/damaged?from=4095", ""),
                new Route("GET", "/cluster/export", "partial prefix"), new Route("POST", "/cluster/recover", "confirm"),
                new Route("POST", "/cluster/nodes/" + NO_ID + "/give-up", "confirm"),
                new Route("POST", "/cluster/import", "existing", LINES, "{\"kadmos\":1,\"cluster\":\"c\","
                        + "\"clusterId\":\"\",\"startedAt\":\"2026-01-01T00:00:00Z\"}\n{\"keys\":0}"));
    }

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @MethodSource({"readsOfOneKey", "writesOfOneKey", "otherRoutes"})
    void ignoresHarmlessParameters(Route route) {
        gateway.put("/kv/k", "1");
        HttpResponse<String> response = route.send(HARMLESS);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    }

    @ParameterizedTest
    @MethodSource({"writesOfOneKey", "otherRoutes"})
    void rejectsEveryParameterThatItDoesNotAccept(Route route) {
        String etag = header(gateway.put("/kv/k", "1"), "ETag");
        SoftAssertions.assertSoftly(softly -> PARAMETERS.stream()
                .filter(each -> !List.of(route.accepted().split(" ")).contains(each.split("=", 2)[0]))
                .forEach(each -> softly.assertThat(route.send(each).statusCode()).as(each).isEqualTo(400)));
        assertThat(header(gateway.get("/kv/k"), "ETag")).isEqualTo(etag);
    }

    @ParameterizedTest
    @MethodSource({"readsOfOneKey", "writesOfOneKey"})
    void evaluatesConditionsOnAKey(Route route) {
        boolean isRead = List.of("GET", "HEAD").contains(route.method());
        HttpResponse<String> put = gateway.put("/kv/k", "1");
        assertThat(route.send("", "If-Match: \"other\"").statusCode()).isEqualTo(412);
        assertThat(route.send("", "If-None-Match: *").statusCode()).isEqualTo(isRead ? 304 : 412);
        assertThat(route.send("", "If-Unmodified-Since: " + LONG_AGO).statusCode()).isEqualTo(isRead ? 412 : 400);
        if (!isRead) {
            assertThat(route.send("", "Content-Range: bytes 0-0/2").statusCode()).isEqualTo(400);
            assertThat(route.send("", "If-Match: \"other\"").body())
                    .contains("\"outcome\":\"not-applied\"", "\"retryable\":false");
        }
        HttpResponse<String> weak = route.send("", "If-Match: W/" + header(put, "ETag"));
        assertThat(weak.statusCode()).isEqualTo(412);
        if (!route.method().equals("HEAD")) {
            assertThat(weak.body()).contains("weak ETag W/\\\"" + header(put, "Kadmos-Version"), "remove the W/");
        }
        assertThat(route.send("", "If-Match: " + header(put, "Kadmos-Version")).statusCode()).isBetween(200, 204);
    }

    @ParameterizedTest
    @MethodSource("otherRoutes")
    void rejectsConditionsWhereThereIsNoVersionAndForbidsCaching(Route route) {
        assertThat(header(route.send(""), "Cache-Control")).isEqualTo("no-store");
        assertThat(route.send("", "If-Match: \"a\"").statusCode()).isEqualTo(400);
        int expected = route.method().equals("GET") ? 200 : 400;
        assertThat(route.send("", "If-None-Match: \"a\"").statusCode()).isEqualTo(expected);
        assertThat(route.send("", "If-Unmodified-Since: " + LONG_AGO).statusCode()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"PUT, /kv/k?tll=1s, ttl", "PUT, /kv/k?ttl_seconds=1, ttl", "PUT, /kv/k?ifMatch=a, If-Match",
            "DELETE, /kv/k?lockkey=a&ID=b, lockKey", "GET, /kv/k?lockkey=a, lockKey", "POST, /kv/k?apend, ?append",
            "GET, /kv/?Prefix=a, prefix", "POST, /kv/k?add=1&initial-ttl=1s, initialTtl",
            "POST, /cluster/import?exist=keep, existing", "POST, /cluster/recover?confrim=a, confirm"})
    void namesTheParameterThatWasMeant(String method, String target, String meant) {
        HttpResponse<String> response = gateway.send(method, target, "");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(meant);
    }

    @ParameterizedTest
    @CsvSource({"PUT, /dav/k?cas=0, 400", "GET, /kv/absent?utm_source=x&id=7, 404",
            "GET, /dav/absent?v=2, 404", "POST, /cluster/drain?node=other, 400", "GET, /cluster/export?key=k, 400",
            "GET, /kv/?consistency=local, 400", "PUT, /kv/k?consistency=strong, 400",
            "DELETE, /kv/k?consistency=local, 204", "GET, /kv/absent?ttl=30s, 404",
            "GET, /kv/k?follow&since=1-0000000000000001, 410", "GET, /nowhere, 404"})
    void handlesSpecialCases(String method, String target, int status) {
        HttpResponse<String> response = gateway.send(method, target, "");
        assertThat(response.statusCode()).isEqualTo(status);
        if (status >= 400) {
            assertThat(header(response, "Cache-Control")).isEqualTo("no-store");
        }
    }

    @Test
    void aFailedImportDoesNotClaimThatNothingWasApplied() {
        assertThat(gateway.send("POST", "/cluster/import", "x").body()).contains("400").doesNotContain("outcome");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"application/json, application/x-ndjson | json",
            "application/x-ndjson, application/json | x-ndjson", "application/x-ndjson;q=0 | json",
            "application/x-ndjson;q=0.5, application/json | json", "*/*, application/x-ndjson | x-ndjson",
            "application/json;q=0.1, application/* | x-ndjson", "application/x-ndjson;q=0.5, */* | json",
            "text/html, *; q=.2, */*; q=.2 | json", "nonsense, Application/X-NDJSON | x-ndjson", "text/html | json"})
    void aListingHonoursOrderAndWeightsOfAccept(String accept, String subtype) {
        assertThat(header(gateway.get("/kv/", "Accept: " + accept), "Content-Type"))
                .isEqualTo("application/" + subtype);
    }

    @Test
    void aStreamedListingHonoursEveryParameter() {
        Stream.of("s/a", "s/b/1", "s/b/2", "s/c", "s/d").forEach(key -> gateway.put("/kv/" + key, ""));
        assertThat(gateway.get("/kv/?prefix=s/&after=s/a&delimiter=/&limit=2", "Accept: " + LINES).body().lines())
                .satisfiesExactly(folder -> assertThat(folder).isEqualTo("{\"prefix\":\"s/b/\"}"),
                        key -> assertThat(key).startsWith("{\"key\":\"s/c\""));
    }

    @ParameterizedTest
    @CsvSource({"/kv/bodiless?add=1, 200", "/kv/bodiless?touch&ttl=1h, 204", "/cluster/recover, 200"})
    void aRequestWithoutABodyNeedsNoFraming(String target, int status) throws IOException {
        gateway.put("/kv/bodiless", "1");
        for (String framing : List.of("HTTP/1.0\r\n\r\n", "HTTP/1.0\r\nContent-Length: 0\r\n\r\n",
                "HTTP/1.1\r\nHost: x\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n")) {
            assertThat(gateway.raw(("POST " + target + " " + framing).getBytes(StandardCharsets.US_ASCII),
                    Duration.ofSeconds(20))).as(framing).startsWith("HTTP/1.1 " + status);
        }
        assertThat(gateway.stream("POST", target, new byte[]{'x'}).statusCode()).isEqualTo(400);
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }
}
