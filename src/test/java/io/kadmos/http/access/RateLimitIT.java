package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.http.RunningGateway;

@Tag("long")
final class RateLimitIT {

    private static RunningGateway gateway;

    private int addresses;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--kadmos.http.rate-limit=1");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void aLimitedWriteIsNotAppliedAndGetsRetryAfter() {
        HttpResponse<String> reply = limited(() -> gateway.put("/kv/a", "value"));
        assertThat(reply.headers().firstValue("Retry-After")).contains("1");
        assertThat(reply.headers().firstValue("Content-Type")).contains("application/problem+json");
        assertThat(reply.body()).contains("\"type\":\"/problems/rate-limited\"", "\"status\":429",
                "\"instance\":\"/kv/a\"", "\"outcome\":\"not-applied\"", "\"retryable\":true");
    }

    @Test
    void aLimitedReadReportsNoWriteOutcome() {
        HttpResponse<String> reply = limited(() -> gateway.get("/kv/a"));
        assertThat(reply.headers().firstValue("Retry-After")).contains("1");
        assertThat(reply.body()).contains("\"type\":\"/problems/rate-limited\"").doesNotContain("outcome");
    }

    @Test
    void limitsTheClusterToo() {
        assertThat(limited(() -> gateway.get("/cluster")).body()).contains("/problems/rate-limited");
    }

    @Test
    void countsEveryOperationOfABatch() throws InterruptedException {
        Thread.sleep(1_000);
        HttpResponse<String> reply = gateway.send("POST", "/kv/", "{\"get\":\"absent\"}\n".repeat(10),
                "Content-Type: application/x-ndjson");
        assertThat(reply.body().lines()).hasSize(10).first().asString().contains("/problems/not-found");
        assertThat(reply.body()).contains("/problems/rate-limited");
    }

    @Test
    void aTransactionWithMoreKeysThanTheLimitRunsAndDelaysOnlyTransactions() throws InterruptedException {
        String transaction = IntStream.range(0, 128).mapToObj(i -> "{\"get\":\"" + i + "\"}")
                .collect(Collectors.joining(",", "{\"then\":[", "]}"));
        Thread.sleep(1_000);
        HttpResponse<String> first = gateway.send("POST", "/txn", transaction);
        assertThat(first.statusCode()).as(first.body()).isEqualTo(200);

        Thread.sleep(1_000);
        assertThat(gateway.get("/kv/absent").statusCode()).isEqualTo(404);

        Thread.sleep(1_000);
        HttpResponse<String> second = gateway.send("POST", "/txn", transaction);
        assertThat(second.body()).contains("/problems/rate-limited", "keys in transactions",
                "\"outcome\":\"not-applied\"");
        assertThat(second.headers().firstValueAsLong("Retry-After").orElseThrow()).isBetween(2L, 126L);
    }

    @Test
    void letsAClientInAgain() throws InterruptedException {
        limited(() -> gateway.get("/kv/absent"));
        Thread.sleep(1_000);
        assertThat(gateway.get("/kv/absent").statusCode()).isEqualTo(404);
    }

    @Test
    void takesNoForwardedAddressForTheClients() {
        limited(() -> {
            addresses++;
            return gateway.get("/kv/a", "X-Forwarded-For: 203.0.113." + addresses);
        });
    }

    @Test
    void leavesThePagesOfTheConsoleAlone() {
        for (int i = 0; i < 20; i++) {
            assertThat(gateway.get("/console/index.html").statusCode()).isEqualTo(200);
        }
    }

    /** The second request at the latest exceeds the rate limit, unless the machine stalls for a second. */
    private static HttpResponse<String> limited(Supplier<HttpResponse<String>> request) {
        HttpResponse<String> reply = request.get();
        for (int i = 0; i < 10 && reply.statusCode() != 429; i++) {
            reply = request.get();
        }
        assertThat(reply.statusCode()).isEqualTo(429);
        return reply;
    }
}
