package io.kadmos.http.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.common.Spools;

/** Tests backup and restore from one single-node cluster to another, and back. */
final class BackupIT {

    private static final int KEYS = 300;

    private static RunningGateway gateway;
    private static String backup;

    @BeforeAll
    static void fill() {
        gateway = RunningGateway.start();
        IntStream.range(0, KEYS).forEach(i -> gateway.put("/kv/key/" + i, "value " + i, "Content-Type: text/plain"));
        gateway.put("/kv/large", "x".repeat(1 << 20));
        gateway.put("/kv/empty", "");
        gateway.put("/kv/%C3%BC%22", "ü");
        gateway.put("/kv/ends?ttl=1h", "soon");
        gateway.put("/kv/encoded", "not really", "Content-Encoding: gzip, br");
        gateway.put("/kv/deleted", "x");
        gateway.send("DELETE", "/kv/deleted", "");
        backup = gateway.get("/cluster/export").body();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void aBackupHasAHeaderEveryKeyThatHoldsSomethingAndAnEnd() {
        HttpResponse<String> export = gateway.get("/cluster/export");
        assertThat(export.statusCode()).isEqualTo(200);
        assertThat(export.headers().firstValue("Content-Type")).hasValue("application/x-ndjson");
        assertThat(export.headers().firstValue("Content-Disposition").orElseThrow())
                .matches("attachment; filename=\"kadmos-[0-9TZ-]+\\.ndjson\"");
        List<String> lines = export.body().lines().toList();
        assertThat(lines).hasSize(KEYS + 7);
        assertThat(lines.getFirst()).startsWith("{\"kadmos\":1,\"cluster\":\"kadmos\",\"clusterId\":\"");
        assertThat(lines.getLast()).isEqualTo("{\"keys\":" + (KEYS + 5) + "}");
        assertThat(export.body()).doesNotContain("\"deleted\"");
    }

    @Test
    void anotherClusterHasEverythingAfterwards() {
        try (RunningGateway other = RunningGateway.start("--kadmos.cluster.name=other")) {
            other.put("/kv/key/7", "replaced");
            Instant began = Instant.now();
            HttpResponse<String> imported = other.send("POST", "/cluster/import?existing=replace", backup,
                    "Content-Type: application/x-ndjson");
            Duration importTime = Duration.between(began, Instant.now());
            assertThat(imported.statusCode()).isEqualTo(200);
            assertThat(imported.body()).isEqualTo("{\"imported\":305,\"skipped\":0,\"failed\":0}");
            for (int i = 0; i < KEYS; i++) {
                HttpResponse<String> read = other.get("/kv/key/" + i);
                assertThat(read.body()).isEqualTo("value " + i);
                assertThat(read.headers().firstValue("Content-Type")).hasValue("text/plain");
            }
            assertThat(other.get("/kv/large").body()).isEqualTo("x".repeat(1 << 20));
            assertThat(other.get("/kv/empty").body()).isEmpty();
            assertThat(other.get("/kv/encoded").headers().firstValue("Content-Encoding")).hasValue("gzip, br");
            assertThat(other.get("/kv/%C3%BC%22").body()).isEqualTo("ü");
            // The import writes the remaining TTL, which starts a moment after it was computed.
            assertThat(Duration.between(expiryAt(gateway), expiryAt(other)).abs()).isLessThan(importTime);
        }
    }

    private static Instant expiryAt(RunningGateway node) {
        return Instant.parse(node.get("/kv/ends").headers().firstValue("Kadmos-Expires-At").orElseThrow());
    }

    @Test
    void travelsCompressedWhenAsked() throws IOException {
        HttpResponse<byte[]> export = gateway.stream("GET", "/cluster/export", new byte[0],
                "Accept-Encoding: br, gzip;q=0.5");
        assertThat(export.headers().firstValue("Content-Encoding")).hasValue("gzip");
        assertThat(export.headers().firstValue("Vary")).hasValue("Accept-Encoding");
        assertThat(new GZIPInputStream(new ByteArrayInputStream(export.body())).readAllBytes().length)
                .isGreaterThan(1 << 20).isGreaterThan(10 * export.body().length);
        HttpResponse<byte[]> imported = gateway.stream("POST", "/cluster/import?existing=replace", export.body(),
                "Content-Type: application/x-ndjson", "Content-Encoding: gzip");
        assertThat(new String(imported.body(), US_ASCII)).isEqualTo("{\"imported\":305,\"skipped\":0,\"failed\":0}");
        assertThat(imported.headers().firstValue("Content-Encoding")).isEmpty();
        HttpResponse<byte[]> cut = gateway.stream("POST", "/cluster/import",
                Arrays.copyOf(export.body(), export.body().length / 2), "Content-Encoding: gzip");
        assertThat(cut.statusCode()).isEqualTo(400);
        assertThat(gateway.stream("POST", "/cluster/import", export.body(), "Content-Encoding: br").statusCode())
                .isEqualTo(415);
    }

    @Test
    void restoringTwiceRestoresTwiceUnlessItIsTheSameAttempt() {
        gateway.send("POST", "/cluster/import?existing=replace", backup, "Idempotency-Key: restore-1");
        gateway.put("/kv/key/1", "newer");
        gateway.send("POST", "/cluster/import?existing=replace", backup, "Idempotency-Key: restore-1");
        assertThat(gateway.get("/kv/key/1").body()).isEqualTo("newer");
        gateway.send("POST", "/cluster/import?existing=keep", backup);
        assertThat(gateway.get("/kv/key/1").body()).isEqualTo("newer");
        gateway.send("POST", "/cluster/import?existing=replace", backup);
        assertThat(gateway.get("/kv/key/1").body()).isEqualTo("value 1");
    }

    @Test
    void aBackupThatIsCutOffIsNoticed() {
        String half = backup.lines().limit(10).reduce("", (a, b) -> a + b + "\n");
        HttpResponse<String> refused = gateway.send("POST", "/cluster/import?existing=replace", half);
        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("\"type\":\"/problems/bad-request\"", "truncated after 9 keys",
                "\"line\":11", "\"imported\":9");
    }

    @Test
    @Tag("long")
    void oneImportAtATime() throws InterruptedException {
        byte[] unfinished = "POST /cluster/import HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n"
                .getBytes(US_ASCII);
        Thread slow = Thread.startVirtualThread(() -> hold(unfinished));
        String refused = awaitImport(503);
        assertThat(refused).contains("/problems/not-applied", "another import is running on this node");
        slow.join();
        assertThat(awaitImport(400)).contains("a backup must begin with its header");
    }

    /** Keeps an incomplete import open for a while. Retries if another import is already running. */
    private static void hold(byte[] unfinished) {
        try {
            String reply = gateway.rawIncomplete(unfinished, Duration.ofSeconds(3));
            while (reply.contains("another import")) {
                reply = gateway.rawIncomplete(unfinished, Duration.ofSeconds(3));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats an empty import until it returns the expected status. */
    private static String awaitImport(int status) {
        for (int i = 0; i < 10_000; i++) {
            HttpResponse<String> reply = gateway.send("POST", "/cluster/import", "");
            if (reply.statusCode() == status) {
                return reply.body();
            }
        }
        throw new AssertionError("an import was never answered with " + status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "TEXT/Plain; charset=utf-8", "application/x-www-form-urlencoded",
            "multipart/form-data; boundary=x"})
    void rejectsFormContentTypesOnlyFromBrowsers(String type) {
        assertThat(gateway.send("POST", "/cluster/import?existing=keep", backup, "Content-Type: " + type).body())
                .isEqualTo("{\"imported\":0,\"skipped\":305,\"failed\":0}");
        assertThat(gateway.send("POST", "/cluster/recover", "{}", "Content-Type: " + type).statusCode()).isEqualTo(200);
        assertThat(gateway.send("POST", "/cluster/recover", "{}", "Content-Type: " + type,
                "Origin: http://127.0.0.1:" + gateway.port("local.server.port")).statusCode()).isEqualTo(415);
        for (String path : List.of("/cluster/import", "/cluster/recover")) {
            HttpResponse<String> refused = gateway.send("POST", path, "{}", "Content-Type: " + type,
                    "Sec-Fetch-Site: same-origin");
            assertThat(refused.statusCode()).as(path).isEqualTo(415);
            assertThat(refused.body()).contains("/problems/unsupported-media-type", "Content-Type: application/");
        }
    }

    @Test
    void otherMethodsAreNotAllowed() {
        assertThat(gateway.send("HEAD", "/cluster/export", "").statusCode()).isEqualTo(405);
        assertThat(gateway.send("PUT", "/cluster/export", "").statusCode()).isEqualTo(405);
        assertThat(gateway.get("/cluster/import").statusCode()).isEqualTo(405);
        assertThat(gateway.send("POST", "/cluster/import?existing=no", "").statusCode()).isEqualTo(400);
        assertThat(gateway.send("POST", "/cluster/import?exist=keep", "").statusCode()).isEqualTo(400);
    }

    /** HTTP/1.0 has no chunks, so only a length lets a client detect a truncated response. */
    @ParameterizedTest
    @ValueSource(strings = {"GET /cluster/export HTTP/1.0||", "GET /cluster/export HTTP/1.0|Accept-Encoding: gzip||",
            "GET /kv/ HTTP/1.0|Accept: application/x-ndjson||",
            "POST /kv/ HTTP/1.0|Content-Type: application/x-ndjson|Content-Length: 15||{\"get\":\"large\"}"})
    void everyStreamOverHttp10HasALength(String request) throws IOException {
        String[] response = gateway.raw(request.replace("|", "\r\n").getBytes(US_ASCII), Duration.ofSeconds(20))
                .split("\r\n\r\n", 2);
        assertThat(response[0] + "\r\n").startsWith("HTTP/1.1 200")
                .contains("\r\nContent-Length: " + response[1].length() + "\r\n");
        assertThat(response[1].length()).isGreaterThan(1000);
    }

    @Test
    void aStreamBeyondTheSpoolLimitNamesTheRemedy(@TempDir Path directory) throws IOException {
        try (RunningGateway small = RunningGateway.startWith(Spools.class,
                new Spools(directory, 1, () -> Long.MAX_VALUE))) {
            byte[] noise = new byte[100_000];
            new Random(1).nextBytes(noise);
            small.stream("PUT", "/kv/large", noise);
            String export = small.raw(
                    "GET /cluster/export HTTP/1.0\r\nAccept-Encoding: gzip\r\n\r\n".getBytes(US_ASCII),
                    Duration.ofSeconds(20));
            assertThat(export).startsWith("HTTP/1.1 505").contains("proxy_http_version 1.1")
                    .doesNotContain("Content-Encoding", "Content-Disposition");
            String batch = small.raw(("POST /kv/ HTTP/1.0\r\nContent-Type: application/x-ndjson\r\n"
                    + "Content-Length: 15\r\n\r\n{\"get\":\"large\"}").getBytes(US_ASCII), Duration.ofSeconds(20));
            assertThat(batch).startsWith("HTTP/1.1 505").contains("proxy_http_version 1.1", "\"outcome\":\"unknown\"");
        }
    }
}
