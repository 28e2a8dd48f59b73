package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;

/** Sends raw browser requests to a node that listens on loopback only and allows one foreign origin. */
final class BrowserIT {

    private static final String FRIEND = "https://app.example.com";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--server.address=127.0.0.1", "--kadmos.http.allowed-origins=" + FRIEND,
                "--server.tomcat.keep-alive-timeout=2s", "--server.tomcat.max-keep-alive-requests=2",
                "--server.tomcat.connection-timeout=12s");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** Bars stand for line breaks. */
    @ParameterizedTest
    @CsvSource(delimiter = '~', value = {
            "GET /kv/a ~ Sec-Fetch-Site: cross-site", "GET /kv/a ~ Sec-Fetch-Site: same-site",
            "HEAD /kv/a ~ Sec-Fetch-Site: cross-site", "GET /kv/a ~ Origin: http://evil.example",
            "GET /kv/a ~ Origin: null", "GET /kv/a ~ Origin: http://localhost:1",
            "PUT /kv/a ~ Origin: http://evil.example|Content-Length: 0",
            "DELETE /kv/a ~ Origin: http://evil.example", "GET /cluster ~ Sec-Fetch-Site: cross-site",
            "GET /cluster/export ~ Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate|Sec-Fetch-Dest: document",
            "GET /kv/a ~ Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate|Sec-Fetch-Dest: document",
            "GET /cluster/events ~ Origin: http://evil.example", "GET /v3/api-docs ~ Origin: http://evil.example",
            "POST /cluster/drain ~ Sec-Fetch-Site: cross-site|Content-Length: 0",
            "POST /cluster/drain ~ Origin: http://evil.example|Content-Type: text/plain|Content-Length: 0",
            "POST /cluster/recover ~ Origin: http://evil.example|Content-Length: 2||{}",
            "POST /cluster/import ~ Sec-Fetch-Site: same-site|Origin: http://localhost:3000|Content-Length: 0",
            "POST /cluster/drain ~ Sec-Fetch-Site: none|Origin: http://evil.example|Content-Length: 0",
            "POST /cluster/drain ~ Sec-Fetch-Site: odd|Origin: http://evil.example|Content-Length: 0",
            "POST /cluster/drain ~ Origin: http://localhost:HERE|Origin: http://evil.example|Content-Length: 0",
            "POST /cluster/drain ~ Sec-Fetch-Site: same-origin|Sec-Fetch-Site: cross-site|Content-Length: 0",
            "OPTIONS /kv/a ~ Origin: http://evil.example|Access-Control-Request-Method: PUT",
            "GET /console/ ~ Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate|Sec-Fetch-Dest: iframe",
            "GET /console/app.js ~ Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: no-cors|Sec-Fetch-Dest: script"})
    void refusesPagesOfOtherOrigins(String line, String headers) throws IOException {
        String reply = send(line, "localhost:HERE", headers);
        assertThat(reply).startsWith("HTTP/1.1 403").contains("\r\nVary: Origin\r\n")
                .doesNotContain("Access-Control-Allow-Origin");
        if (!line.startsWith("HEAD")) {
            assertThat(reply).contains("/problems/forbidden", "kadmos.http.allowed-origins");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', value = {
            "GET /kv/a ~ 404 ~ User-Agent: curl/8", "PUT /kv/own ~ 20 ~ Content-Length: 0",
            "PUT /kv/own ~ 20 ~ Origin: http://localhost:HERE|Content-Length: 0",
            "PUT /kv/own ~ 20 ~ Sec-Fetch-Site: same-origin|Origin: http://LOCALHOST:HERE|Content-Length: 0",
            "PUT /kv/own ~ 20 ~ Sec-Fetch-Site: same-origin|Origin: https://behind.a.proxy.example|Content-Length: 0",
            "GET /cluster ~ 200 ~ Sec-Fetch-Site: none", "GET /cluster ~ 200 ~ Sec-Fetch-Site: odd",
            "GET /console/ ~ 200 ~ Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate|Sec-Fetch-Dest: document",
            "GET / ~ 302 ~ Sec-Fetch-Site: same-site|Sec-Fetch-Mode: navigate|Sec-Fetch-Dest: document",
            "OPTIONS /kv/a ~ 200 ~ User-Agent: curl/8"})
    void letsItsOwnPagesAndOtherClientsThrough(String line, String status, String headers) throws IOException {
        assertThat(send(line, "localhost:HERE", headers)).startsWith("HTTP/1.1 " + status)
                .doesNotContain("Access-Control-Allow-Origin");
    }

    @Test
    void letsPagesOfAnAllowedOriginReadAndWrite() throws IOException {
        String preflight = send("OPTIONS /kv/cors", "localhost:HERE", "Origin: " + FRIEND
                + "|Access-Control-Request-Method: PUT|Access-Control-Request-Headers: authorization,if-match"
                + "|Sec-Fetch-Site: cross-site");
        assertThat(preflight).startsWith("HTTP/1.1 204").contains("\r\nAccess-Control-Allow-Origin: " + FRIEND + "\r\n",
                "\r\nAccess-Control-Allow-Methods: GET, HEAD, PUT, POST, PATCH, DELETE, LOCK, UNLOCK, PROPFIND, MKCOL,"
                        + " COPY, MOVE, OPTIONS\r\n",
                "\r\nAccess-Control-Allow-Headers: authorization,if-match\r\n",
                "\r\nAccess-Control-Allow-Credentials: true\r\n", "\r\nAccess-Control-Max-Age: 7200\r\n",
                "\r\nVary: Origin\r\n");
        String written = send("PUT /kv/cors", "localhost:HERE",
                "Origin: " + FRIEND + "|Sec-Fetch-Site: cross-site|Content-Length: 2||hi");
        assertThat(written).startsWith("HTTP/1.1 201").contains("\r\nAccess-Control-Allow-Origin: " + FRIEND + "\r\n",
                "\r\nAccess-Control-Expose-Headers: ETag, ");
        assertThat(send("GET /kv/absent", "localhost:HERE", "Origin: " + FRIEND)).startsWith("HTTP/1.1 404")
                .contains("\r\nAccess-Control-Allow-Origin: " + FRIEND + "\r\n");
        for (String path : new String[]{"/kv/%zz", "/kv/%ff", "/kv/a?ttl=%ff", "/kv/../a"}) {
            assertThat(send("GET " + path, "localhost:HERE", "Origin: " + FRIEND)).startsWith("HTTP/1.1 400")
                    .contains("\r\nAccess-Control-Allow-Origin: " + FRIEND + "\r\n");
        }
    }

    @Test
    void leadsToTheConsoleWhateverAProxyIsCalled() throws IOException {
        assertThat(send("GET /", "localhost:HERE", "Accept: */*")).startsWith("HTTP/1.1 302")
                .contains("\r\nLocation: /console/\r\n");
    }

    @Test
    void sendsBackNoListOfHeadersThatWouldNotFit() throws IOException {
        assertThat(send("OPTIONS /kv/a", "localhost:HERE", "Origin: " + FRIEND
                + "|Access-Control-Request-Method: PUT|Access-Control-Request-Headers: " + "x".repeat(6_000)))
                .startsWith("HTTP/1.1 204").doesNotContain("Access-Control-Allow-Headers");
    }

    @ParameterizedTest
    @ValueSource(strings = {"evil.example", "evil.example:HERE", "localhost.evil.example:HERE", "10.0.0.7:HERE"})
    void rejectsReboundHostNames(String host) throws IOException {
        for (String line : new String[]{"GET /kv/a", "PUT /kv/a", "GET /cluster", "GET /console/",
                "POST /cluster/drain"}) {
            assertThat(send(line, host, "Origin: http://" + host + "|Sec-Fetch-Site: same-origin|Content-Length: 0"))
                    .startsWith("HTTP/1.1 403").contains("/problems/forbidden", "kadmos.http.allowed-hosts");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LOCALHOST:HERE", "127.0.0.1:1", "[::1]:8080"})
    void respondsToLoopbackNames(String host) throws IOException {
        assertThat(send("GET /cluster", host, "Accept: */*")).startsWith("HTTP/1.1 200");
    }

    @Test
    void respondsToClientsThatNameNoHost() throws IOException {
        assertThat(gateway.raw("GET /cluster HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII), TIMEOUT))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    @Tag("long")
    void keepsConnectionsAsSpringsSettingsSay() throws IOException {
        String one = "GET /kv/none HTTP/1.1\r\nHost: localhost\r\nConnection: keep-alive\r\n\r\n";
        long began = System.nanoTime();
        String idle = gateway.raw(one.getBytes(StandardCharsets.US_ASCII), TIMEOUT); // reads until the node closes
        assertThat(idle).contains("\r\nKeep-Alive: timeout=2\r\n");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isBetween(Duration.ofSeconds(1),
                Duration.ofSeconds(15));
        String three = gateway.raw(one.repeat(3).getBytes(StandardCharsets.US_ASCII), TIMEOUT);
        assertThat(three.split("HTTP/1.1 404", -1)).as("two answers").hasSize(3);
    }

    /** The configured timeout is longer than the default of 10 seconds. */
    @Test
    @Tag("long")
    void usesSpringsTimeoutForRequestHeaders() throws IOException {
        long began = System.nanoTime();
        gateway.raw("GET /kv/none HTTP/1.1\r\nHost: loc".getBytes(StandardCharsets.US_ASCII), TIMEOUT);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(11));
    }

    private static String send(String line, String host, String headers) throws IOException {
        String end = headers.contains("||") ? "" : "||";
        String request = line + " HTTP/1.1|Host: " + host + "|Connection: close|" + headers + end;
        return gateway.raw(request.replace("HERE", String.valueOf(gateway.port("local.server.port")))
                .replace("|", "\r\n").getBytes(StandardCharsets.US_ASCII), TIMEOUT);
    }
}
