package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;

/** Tests the requests that spare an application its own bookkeeping: kept expiries, replays, leases, listed values. */
final class ApplicationRequestsIT {

    private static final int LARGE = 2_200_000;
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = RunningGateway.start();
    }

    @AfterAll
    static void stop() {
        try (RunningGateway stopping = node) {
            await().atMost(Duration.ofMinutes(1)).until(() -> stopping.admission().bytes() == 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, LARGE})
    void aPutKeepsTheExpiryOfAnExistingKey(int length) {
        String path = "/kv/sessions/" + length;
        String value = "b".repeat(length);
        assertThat(node.put(path + "?ttl=keep", value).statusCode()).isEqualTo(412);
        String expiry = header(node.put(path + "?ttl=1h", "a".repeat(LARGE)), "Kadmos-Expires-At");

        HttpResponse<String> kept = node.put(path + "?ttl=keep", value, "Idempotency-Key: 1");

        assertThat(header(kept, "Kadmos-Expires-At")).isEqualTo(expiry);
        assertThat(header(node.get(path), "Kadmos-Expires-At")).isEqualTo(expiry);
        assertThat(node.get(path).body()).isEqualTo(value);
        assertThat(node.put(path + "?ttl=keep", value, "If-Match: " + "0".repeat(32)).statusCode()).isEqualTo(412);
        node.send("DELETE", path, "");
        assertThat(header(node.put(path + "?ttl=keep", value, "Idempotency-Key: 1"), "Idempotent-Replayed"))
                .isEqualTo("true");
    }

    @Test
    void aBatchKeepsAnExpiryAndMarksItsReplays() {
        String expiry = header(node.put("/kv/line?ttl=1h", "a"), "Kadmos-Expires-At");
        String line = "{\"put\":\"line\",\"text\":\"b\",\"ttl\":\"keep\",\"idempotencyKey\":\"1\"}";

        assertThat(batch(line)).contains(expiry).doesNotContain("replayed");
        assertThat(batch(line)).contains("\"replayed\":true");
        assertThat(batch(line.replace("line", "absent"))).contains("\"status\":412");
    }

    @Test
    void onlyAPutOfAnOrdinaryValueCanKeepAnExpiry() {
        node.send("LOCK", "/kv/held?ttl=1h", "me");

        assertThat(node.put("/kv/held?ttl=keep", "a").statusCode()).isEqualTo(409);
        assertThat(node.send("POST", "/kv/sum?add=1&ttl=keep", "").body()).contains("bad-ttl", "omit ttl");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT ", "POST ?append", "DELETE "})
    void marksARetryAlsoAfterManyOtherWrites(String request) {
        String method = request.split(" ", 2)[0];
        String path = "/kv/retried-" + method;
        Supplier<HttpResponse<String>> send = () -> node.send(method, path + request.substring(method.length() + 1),
                method.equals("DELETE") ? "" : "a", "Idempotency-Key: same");

        assertThat(header(send.get(), "Idempotent-Replayed")).isEqualTo("none");
        assertThat(header(send.get(), "Idempotent-Replayed")).isEqualTo("true");
        IntStream.range(0, 20).forEach(_ -> node.put(path, "other"));
        assertThat(header(send.get(), "Idempotent-Replayed")).isEqualTo("true");
    }

    @Test
    void aLeaseCanBeRenewedAndReleasedRepeatedly() {
        String lease = acquire("/kv/locks/a", "alice");

        assertThat(acquire("/kv/locks/a", "alice")).isEqualTo(lease);
        assertThat(node.send("LOCK", "/kv/locks/a?lease", "bob").statusCode()).isEqualTo(423);
        assertThat(node.send("LOCK", "/kv/locks/a", "alice").statusCode()).isEqualTo(200);
        assertThat(List.of(post("/kv/locks/a?ttl=2h&renew=" + lease), post("/kv/locks/a?ttl=2h&renew=" + lease),
                post("/kv/locks/a?unlock=" + lease))).containsOnly(200);
        acquire("/kv/locks/a", "bob");
        assertThat(post("/kv/locks/a?unlock=" + lease)).isEqualTo(200);
        assertThat(post("/kv/locks/a?ttl=2h&renew=" + lease)).isEqualTo(412);
        assertThat(node.get("/kv/locks/a").body()).isEqualTo("bob");
    }

    @Test
    void aLeaseFailsOnceItsLockWasLostEvenIfTheHolderHasItAgain() {
        String lost = acquire("/kv/locks/b", "alice");
        node.send("UNLOCK", "/kv/locks/b", "");
        assertThat(post("/kv/locks/b?ttl=1h&renew=" + lost)).isEqualTo(412);
        assertThat(acquire("/kv/locks/b", "alice")).isNotEqualTo(lost);

        assertThat(post("/kv/locks/b?ttl=1h&renew=" + lost)).isEqualTo(412);
        assertThat(node.send("POST", "/kv/locks/b?unlock=" + lost, "").body()).contains("/problems/lock-lost");
        assertThat(node.get("/kv/locks/b").body()).isEqualTo("alice");
    }

    @Test
    void anImportRestoresALockWithoutItsLease() {
        String lease = acquire("/kv/restored/job", "alice");
        String backup = node.get("/cluster/export?prefix=restored/").body();
        assertThat(post("/kv/restored/job?unlock=" + lease)).isEqualTo(200);

        assertThat(node.send("POST", "/cluster/import?existing=keep", backup, "Content-Type: application/x-ndjson")
                .statusCode()).isEqualTo(200);

        assertThat(post("/kv/restored/job?ttl=1h&renew=" + lease)).isEqualTo(412);
        assertThat(node.send("LOCK", "/kv/restored/job?lease", "bob").statusCode()).isEqualTo(423);
    }

    @Test
    void rejectsALeaseInTheWrongPlace() {
        String lease = acquire("/kv/locks/c", "alice");

        assertThat(List.of(node.send("UNLOCK", "/kv/locks/c?lease=" + lease, "").statusCode(),
                node.send("LOCK", "/kv/locks/c?renew=" + lease, "alice").statusCode(),
                node.send("DELETE", "/kv/locks/c?unlock=" + lease, "").statusCode(),
                node.send("DELETE", "/kv/locks/c?lease=" + lease, "").statusCode(),
                node.put("/kv/locks/c?ttl=30s&renew=" + lease, "").statusCode(),
                post("/kv/locks/c?touch&ttl=30s&renew=" + lease), post("/kv/locks/c?renew=" + lease),
                post("/kv/locks/c?unlock="))).containsOnly(400);
        assertThat(node.get("/kv/locks/c").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "application/x-ndjson"})
    void listsValuesUpToTheirLimit(String type) {
        node.put("/kv/listed/a", "hi", "Content-Encoding: gzip");
        node.put("/kv/listed/b/1", "");
        node.put("/kv/listed/c", "c".repeat(64 << 10));
        node.put("/kv/listed/d", "d".repeat((64 << 10) + 1));

        String body = node.get("/kv/?prefix=listed/&delimiter=/&values=true", "Accept: " + type).body();

        assertThat(body).containsSubsequence("listed/a", "\"contentEncoding\":\"gzip\",\"value\":\"aGk=\"", "listed/c",
                "\"value\":\"Y2Nj", "listed/d", "\"valueOmitted\":true").contains("listed/b/");
        assertThat(body.lines()).allMatch(line -> JsonMapper.shared().readTree(line).isObject());
        assertThat(node.get("/kv/?prefix=listed/&values=false", "Accept: " + type).body()).doesNotContain("value");
    }

    private static String acquire(String path, String holder) {
        return node.send("LOCK", path + "?lease&ttl=1h", holder).headers().firstValue("Kadmos-Lease").orElseThrow();
    }

    private static int post(String path) {
        return node.send("POST", path, "").statusCode();
    }

    private static String batch(String line) {
        return node.send("POST", "/kv/", line, "Content-Type: application/x-ndjson").body();
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("none");
    }
}
