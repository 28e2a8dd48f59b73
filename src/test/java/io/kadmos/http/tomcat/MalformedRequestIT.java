package io.kadmos.http.tomcat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;

/** Sends raw, malformed requests. None may cause a 500, hang, or receive the response to another request. */
final class MalformedRequestIT {

    private static final Duration SILENCE = Duration.ofSeconds(1);
    private static final int MUTATIONS = 300;

    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--kadmos.limits.max-value-bytes=1MB");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** A bar stands for CR LF; every request ends with an empty line. */
    @ParameterizedTest
    @CsvSource(delimiter = '~', value = {
            "GET /kv/a b HTTP/1.1|Host: x ~ 400",
            "G(T /kv/a HTTP/1.1|Host: x ~ 400",
            "garbage ~ 400",
            "GET /kv/a#b HTTP/1.1|Host: x ~ 400",
            "GET /kv/a HTTP/1.1 ~ 400",
            "GET /kv/a HTTP/1.1|Host: x|Host: y ~ 400",
            "GET /kv/a HTTP/1.1|Host: a b ~ 400",
            "GET http://y/kv/a HTTP/1.1|Host: x ~ 400",
            "GET /kv/a HTTP/9.9|Host: x ~ 400", "GET /kv/a HTTP/2.0|Host: x ~ 400", "OPTIONS * HTTP/0.9 ~ 400",
            "GET /cluster/nodes;a=% HTTP/1.1|Host: x ~ 400", "GET /console/;%zz HTTP/1.1|Host: x ~ 400",
            "GET /cluster;x/nodes HTTP/1.1|Host: x ~ 400", "GET //cluster/nodes HTTP/1.1|Host: x ~ 400",
            "GET /%63luster/nodes HTTP/1.1|Host: x ~ 400", "GET /cluster/nodes%3bx HTTP/1.1|Host: x ~ 400",
            "GET /kv/a HTTP/1.1|Host: x|Foo Bar: x ~ 400",
            "GET /kv/a HTTP/1.1|Host: x|Foo : x ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: -1 ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: +1 ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: 99999999999999999999 ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: 1|Content-Length: 2 ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: 1048577 ~ 413",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: 1048577|Expect: 100-continue ~ 413",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: 1|Expect: miracles ~ 417",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: xchunked ~ 501",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: chunked, chunked ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: chunked||zz|abc|0| ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: chunked||3|abcd|0| ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: chunked||-3|abc|0| ~ 400",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: chunked||fffffffff|abc|0| ~ 400"})
    void refusesWithAProblem(String request, int status) throws IOException {
        String reply = raw(request + "||");
        assertThat(reply).startsWith("HTTP/1.1 " + status).contains("application/problem+json", "\"status\":" + status)
                .doesNotContain("Exception", "Tomcat", "Server:");
    }

    /** Each kind of rejection states what the client must change. */
    @ParameterizedTest
    @CsvSource(delimiter = '~', value = {
            "GET /kv/a ~ 400 ~ this port supports only HTTP/1.1 and HTTP/1.0",
            "PUT /kv/a ~ 400 ~ this port supports only HTTP/1.1",
            "OPTIONS * ~ 400 ~ this port supports only HTTP/1.1",
            "PRI * HTTP/2.0||SM ~ 400 ~ this port supports only HTTP/1.1",
            "GET /kv/a HTTP/0.9 ~ 400 ~ this port supports only HTTP/1.1",
            "garbage ~ 400 ~ the request line must consist of a method",
            "'\u0016\u0003\u0001\u0002' ~ 400 ~ the request line must consist of a method",
            "GET /kv/stra\u00c3\u009fe HTTP/1.1|Host: x ~ 400 ~ all others as UTF-8, such as stra%C3%9Fe",
            "GET /cluster/placement?key=\u00c3\u009f HTTP/1.1|Host: x ~ 400 ~ percent-encode all others",
            "GET /kv/a b HTTP/1.1|Host: x ~ 400 ~ a space in the path must be percent-encoded",
            "GET /kv/a HTTP/1.1|Host: x|Foo Bar: x ~ 400 ~ each header line must consist of a name",
            "GET /kv/a HTTP/1.1 ~ 400 ~ exactly one Host header",
            "GET /kv/a HTTP/1.1|Host: kadmos_node_1:8080 ~ 400 ~ an underscore",
            "GET /cluster?a=%ff HTTP/1.1|Host: x|Connection: close ~ 400 ~ the query must be valid UTF-8",
            "GET http://y/kv/a HTTP/1.1|Host: x ~ 400 ~ the Host header must be well-formed and match",
            "GET /cluster%zz HTTP/1.1|Host: x ~ 400 ~ the path is malformed",
            "PUT /kv/a HTTP/1.1|Host: x|Content-Length: 1|Content-Length: 2 ~ 400 ~ at most one Content-Length header",
            "PUT /kv/a HTTP/1.0|Transfer-Encoding: chunked ~ 400 ~ requires HTTP/1.1",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: chunked||zz|abc|0| ~ 400 ~ the chunks or trailers",
            "PUT /kv/a HTTP/1.1|Host: x|Transfer-Encoding: gzip ~ 501 ~ Transfer-Encoding must be chunked",
            "PUT /kv/a HTTP/1.1|Host: x|Expect: miracles ~ 417 ~ must be 100-continue",
            "CONNECT y:80 HTTP/1.1|Host: y:80 ~ 405 ~ this node is not a proxy",
            "PUT /kv/a HTTP/1.0||hello ~ 411 ~ must have a Content-Length header",
            "PUT /kv/a HTTP/1.0|Connection: keep-alive||hello ~ 411 ~ must have a Content-Length header",
            "POST /cluster/import HTTP/1.0||hello ~ 411 ~ must have a Content-Length header"})
    void reportsWhatToChangeAndCloses(String request, int status, String detail) throws IOException {
        for (int i = 0; i < 2; i++) { // the second request detects any state left over from the first
            long began = System.nanoTime();
            String reply = gateway.raw(bytes(request + "||"), Duration.ofSeconds(20));
            assertThat(reply).startsWith("HTTP/1.1 " + status + " \r\n").contains("\r\nConnection: close\r\n",
                    "application/problem+json", "\"status\":" + status, detail);
            assertThat(reply.split("HTTP/1.1 [0-9]", -1)).as("one answer in %s", reply).hasSize(2);
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(15));
        }
    }

    @Test
    void letsNoConnectionWithoutAVersionSpoilTheNext() throws IOException {
        for (int i = 0; i < 20; i++) {
            assertThat(raw("GET /kv/a|")).startsWith("HTTP/1.1 400");
            assertThat(raw("garbage|")).startsWith("HTTP/1.1 400");
            assertThat(raw("GET /kv/none HTTP/1.0||")).startsWith("HTTP/1.1 404");
        }
    }

    @Test
    void namesTheLimitsOfRequestHeaders() throws IOException {
        String many = "h: x|".repeat(150);
        for (String head : List.of("Host: x|Long: " + "x".repeat(16 << 10) + "|", "Host: x|" + many,
                "Host: x|" + ("Long: " + "x".repeat(1_000) + "|").repeat(16))) {
            assertThat(raw("GET /kv/a HTTP/1.1|" + head + "|")).startsWith("HTTP/1.1 431")
                    .contains("/problems/headers-too-large", "\"limit\":8192", "\"limitHeaders\":100",
                            "\r\nContent-Security-Policy: sandbox;");
        }
        assertThat(raw("GET /kv/" + "a".repeat(16 << 10) + " HTTP/1.1|Host: x||")).startsWith("HTTP/1.1 414")
                .contains("/problems/uri-too-long", "\"limit\":8192", "\r\nContent-Security-Policy: sandbox;");
        assertThat(raw("GET /kv/a HTTP/1.1|Host: x|" + "h: x|".repeat(99) + "|")).startsWith("HTTP/1.1 404");
        assertThat(raw("GET /kv/a HTTP/1.1|Host: x|Cookie: " + "a=1; ".repeat(1500) + "||")).startsWith("HTTP/1.1 404");
    }

    /** The management port serves only Actuator, and rejects requests in the same way as the client port. */
    @ParameterizedTest
    @CsvSource(delimiter = '~', value = {
            "GET /actuator/health HTTP/1.1|Host: x ~ 200", "GET /actuator/health/liveness HTTP/1.1|Host: x ~ 200",
            "GET /actuator HTTP/1.1|Host: x ~ 200", "HEAD /actuator/info HTTP/1.1|Host: x ~ 200",
            "GET /console/ HTTP/1.1|Host: x ~ 404", "GET / HTTP/1.1|Host: x ~ 404",
            "GET /console/index.html HTTP/1.1|Host: x ~ 404", "GET /kv/a HTTP/1.1|Host: x ~ 404",
            "GET /cluster HTTP/1.1|Host: x ~ 404", "GET /error HTTP/1.1|Host: x ~ 404",
            "GET /actuator/env HTTP/1.1|Host: x ~ 404", "GET //actuator/health HTTP/1.1|Host: x ~ 400",
            "GET /actuator/health;a=b HTTP/1.1|Host: x ~ 400", "GET /actuator/health/;/env HTTP/1.1|Host: x ~ 400",
            "GET /actuator/health/loop HTTP/1.1|Host: x ~ 200",
            "GET /actuator/health/liveness/loop HTTP/1.1|Host: x ~ 200",
            "GET /actuator/health/a/b HTTP/1.1|Host: x ~ 404", "GET /actuator/health/loop/b HTTP/1.1|Host: x ~ 404",
            "GET /actuator/health/liveness/a/b HTTP/1.1|Host: x ~ 404",
            "GET /actuator/health/..;/env HTTP/1.1|Host: x ~ 400", "GET /actuator/../console/ HTTP/1.1|Host: x ~ 400",
            "GET /actuator/health/%2e%2e/env HTTP/1.1|Host: x ~ 400", "GET /actuator/%zz HTTP/1.1|Host: x ~ 400",
            "GET /actuator/health/..%5cenv HTTP/1.1|Host: x ~ 400",
            "GET /actuator/prometheus?includedNames=%ff HTTP/1.1|Host: x ~ 400",
            "GET /actuator/health?=% HTTP/1.1|Host: x ~ 400", "HEAD /actuator/health?=% HTTP/1.1|Host: x ~ 400",
            "GET /actuator/health HTTP/1.1|Host: x|Accept: text/html ~ 406",
            "POST /actuator/health HTTP/1.1|Host: x|Content-Length: 0 ~ 405",
            "TRACE /actuator HTTP/1.1|Host: x ~ 405", "GET /actuator/health ~ 400", "garbage ~ 400",
            "GET /actuator/health HTTP/1.1|Host: x|Origin: http://evil.example ~ 403",
            "GET /actuator/prometheus HTTP/1.1|Host: x|Sec-Fetch-Site: cross-site ~ 403"})
    void servesActuatorOnTheManagementPort(String request, int status) throws IOException {
        String reply = gateway.raw("local.management.port", bytes(request + "|Connection: close||"), SILENCE);
        assertThat(reply).startsWith("HTTP/1.1 " + status).doesNotContain("<html", "Exception", "Tomcat");
        if (status >= 400 && !request.startsWith("HEAD")) {
            assertThat(reply).contains("application/problem+json", "\"status\":" + status);
        }
        assertThat(reply).contains("\r\nX-Content-Type-Options: nosniff\r\n");
    }

    /** Spring parses Content-Type along with other headers, and fails on a value that is not a concrete media type. */
    @ParameterizedTest
    @ValueSource(strings = {"/v3/api-docs", "/cluster", "/console/", "/cluster/nodes", "/kv/none"})
    void readsNoContentTypeWhereThereIsNoContent(String path) throws IOException {
        for (String type : List.of("*", "*/*", "a/*", "///")) {
            assertThat(raw("GET " + path + " HTTP/1.1|Host: x|Connection: close|Content-Type: " + type + "||"))
                    .startsWith(path.equals("/kv/none") ? "HTTP/1.1 404" : "HTTP/1.1 200");
        }
    }

    @Test
    void endsTheConnectionAfterAnAmbiguousLength() throws IOException {
        String reply = raw("PUT /kv/smuggled HTTP/1.1|Host: x|Content-Length: 5|Transfer-Encoding: chunked||0||"
                + "GET /kv/other HTTP/1.1|Host: x||");
        assertThat(reply.split("HTTP/1.1 ", -1)).as("one answer in %s", reply).hasSize(2);
        assertThat(reply).contains("\r\nConnection: close\r\n");
    }

    @Test
    void stopsReadingAStreamThatBecomesTooLarge() throws IOException {
        String chunk = "10000|" + "x".repeat(1 << 16) + "|";
        String reply = raw("PUT /kv/stream HTTP/1.1|Host: x|Transfer-Encoding: chunked||" + chunk.repeat(17) + "0||");
        assertThat(reply).startsWith("HTTP/1.1 413").contains("value-too-large");
    }

    @Test
    void survivesRandomMutations() throws IOException {
        long seed = System.nanoTime();
        SplittableRandom random = new SplittableRandom(seed);
        byte[] valid = bytes("PUT /kv/mutated?ttl=30s HTTP/1.1|Host: x|Content-Type: a/b|If-None-Match: \"x\"|"
                + "Content-Length: 3|Connection: close||abc");
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] mutated = valid.clone();
            mutated[random.nextInt(mutated.length)] = (byte) random.nextInt(256);
            assertThat(gateway.rawIncomplete(mutated, Duration.ofMillis(100))).as("seed %d, request %d", seed, i)
                    .doesNotStartWith("HTTP/1.1 500").doesNotContain("Exception");
        }
        assertThat(gateway.get("/cluster").statusCode()).isEqualTo(200);
    }

    private static String raw(String request) throws IOException {
        return gateway.raw(bytes(request), SILENCE);
    }

    private static byte[] bytes(String request) {
        return request.replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    }
}
