package io.kadmos.observability;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.http.Answers;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/**
 * Tests that metrics count a rejected request exactly once, however early it is rejected, and never under a label value
 * that the client chose.
 */
@Tag("long")
final class CountedRequestsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SILENCE = Duration.ofMillis(500);
    private static final String KEY = "/kv/{key}";
    private static final String UNKNOWN = "UNKNOWN";

    private static TokenFile tokens;
    private static RunningGateway gateway;

    private static final int MAX_REQUESTS = 100;

    private static int clients;

    private final Map<String, Integer> expected = new TreeMap<>();

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        gateway = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.limits.max-value-bytes=1MB",
                "--kadmos.http.auth.tokens-file=" + tokens.path(), "--kadmos.http.max-in-flight=1",
                "--kadmos.http.rate-limit=3", "--server.forward-headers-strategy=native");
    }

    @AfterAll
    static void stop() {
        gateway.close();
        tokens.delete();
    }

    @BeforeEach
    void begin() {
        expected.putAll(Answers.counted(gateway));
    }

    @Test
    void countsRequestsRejectedByValves() throws InterruptedException {
        ask("GET", "/kv/a", KEY, 401);
        ask("PUT", "/kv/a", KEY, 401);
        ask("BREW", "/kv/a", UNKNOWN + " " + KEY, 401);
        ask("GET", "/cluster/nodes", "/cluster/nodes", 401);
        ask("GET", "/cluster/nodes/of-another", UNKNOWN, 401);
        ask("DELETE", "/kv/a", KEY, 403, TokenFile.READER);
        ask("POST", "/cluster/drain", "/cluster/drain", 403, TokenFile.READER);
        ask("GET", "/kv/a/../b", KEY, 400, TokenFile.ADMIN);
        ask("GET", "/nothing/../here", UNKNOWN, 400, TokenFile.ADMIN);
        awaitCounts();
    }

    @Test
    void countsRateLimitedRequests() throws InterruptedException {
        String client = newClient();
        askTooOften("GET", "/kv/absent", KEY, TokenFile.ADMIN, client);
        askTooOften("PUT", "/kv/absent", KEY, TokenFile.ADMIN, client);
        askTooOften("GET", "/cluster", "/cluster", client);
        awaitCounts();
    }

    @Test
    void countsWhatTheGatewayRefuses() throws InterruptedException {
        ask("GET", "/kv/absent", KEY, 404, TokenFile.ADMIN);
        ask("GET", "/nowhere", "NOT_FOUND", 404, TokenFile.ADMIN);
        ask("PATCH", "/kv/a", KEY, 415, TokenFile.ADMIN);
        ask("PUT", "/kv/a", KEY, 412, TokenFile.ADMIN, "If-Match: \"x\"");
        expected.merge("PUT " + KEY + " 413", 1, Integer::sum);
        assertThat(gateway.put("/kv/a", "x".repeat((1 << 20) + 1), TokenFile.ADMIN, newClient()).statusCode())
                .isEqualTo(413);
        awaitCounts();
    }

    @Test
    void countsRequestsRejectedForOverload() throws Exception {
        gateway.admission().enter();
        try {
            ask("GET", "/kv/a", KEY, 503, TokenFile.ADMIN);
            ask("DELETE", "/kv/a", KEY, 503, TokenFile.ADMIN);
        } finally {
            gateway.admission().leave();
        }
        awaitCounts();
    }

    @Test
    void countsWhatTomcatDoesNotUnderstand() throws Exception {
        count("GET " + KEY + " 400", raw("GET /kv/a HTTP/1.1\r\n\r\n"));
        count(UNKNOWN + " " + UNKNOWN + " 400", raw("garbage\r\n\r\n"));
        count("GET " + KEY + " 400", raw("GET /kv/a HTTP/9.9\r\nHost: x\r\n\r\n"));
        count("TRACE " + KEY + " 405", raw("TRACE /kv/a HTTP/1.1\r\nHost: x\r\n\r\n"));
        awaitCounts();
    }

    private void count(String series, String reply) {
        assertThat(reply).startsWith("HTTP/1.1 " + series.substring(series.length() - 3));
        expected.merge(series, 1, Integer::sum);
    }

    private static String raw(String request) throws IOException {
        return gateway.rawIncomplete(request.getBytes(StandardCharsets.US_ASCII), SILENCE);
    }

    /** Sends a request as a new client. */
    private void ask(String method, String path, String route, int status, String... headers) {
        String[] all = Arrays.copyOf(headers, headers.length + 1);
        all[headers.length] = newClient();
        send(method, path, route, status, all);
    }

    /** Repeats a request until it gets a 429. On a slow machine, the rate limit may refill between any two requests. */
    private void askTooOften(String method, String path, String route, String... headers) {
        int status = 0;
        for (int i = 0; i < MAX_REQUESTS && status != 429; i++) {
            status = gateway.send(method, path, "", headers).statusCode();
            expected.merge(method + " " + route + " " + status, 1, Integer::sum);
        }
        assertThat(status).as(method + " " + path).isEqualTo(429);
    }

    private void send(String method, String path, String route, int status, String... headers) {
        assertThat(gateway.send(method, path, "", headers).statusCode()).as(method + " " + path).isEqualTo(status);
        String word = route.contains(" ") ? route : method + " " + route;
        expected.merge(word + " " + status, 1, Integer::sum);
    }

    private static String newClient() {
        clients++;
        return "X-Forwarded-For: 198.51.100." + clients;
    }

    /** A response is counted only after it has been sent. */
    private void awaitCounts() throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!Answers.counted(gateway).equals(expected) && System.nanoTime() < deadline) {
            Thread.sleep(20);
        }
        assertThat(Answers.counted(gateway)).isEqualTo(expected);
    }
}
