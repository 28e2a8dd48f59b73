package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.access.AccessTokens;
import io.kadmos.access.AuditLog;
import io.kadmos.access.Authenticator;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Tests what a revocation, an expiry and a shutdown do to requests that are still open. */
@Tag("long")
final class OpenRequestsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ADMIN = TokenFile.ADMIN;
    private static final String ALL = "read, write, delete, admin";
    private static final Queue<String> AUDIT = new ConcurrentLinkedQueue<>();
    private static final TokenFile TOKENS = TokenFile.create();

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = start(new AuditLog(AuditLog.Level.WRITES, "alone", AUDIT::add));
        node.put("/kv/large/one", "a".repeat(30 << 20), ADMIN);
        node.put("/kv/filler", "a".repeat(1 << 20), ADMIN);
    }

    private static RunningGateway start(AuditLog log) {
        return RunningGateway.startWith(AuditLog.class, log, "--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + TOKENS.path(),
                "--spring.lifecycle.timeout-per-shutdown-phase=1s");
    }

    @AfterAll
    static void deleteTokens() {
        TOKENS.delete();
    }

    @BeforeEach
    void grant() {
        replace(TokenFile.token("user", "", ALL));
    }

    @Test
    void aBatchWithUnreadResultsNeitherReadsNorWritesAfterARevocation() throws IOException {
        node.put("/kv/secret", "old", ADMIN);
        replace(TokenFile.token("user", "", "read, write"));
        try (Socket batch = open(node, "POST /kv/")) {
            send(batch, "{\"get\":\"filler\"}\n".repeat(100)
                    + "{\"get\":\"secret\"}\n{\"put\":\"late\",\"text\":\"1\"}\n{\"delete\":\"last-line\"}\n");
            send(batch, "");
            await().atMost(TIMEOUT).until(() -> AUDIT.stream().anyMatch(denial -> denial.contains("last-line")));
            replace("");
            node.put("/kv/secret", "changed", ADMIN, "Content-Type: text/plain");
            assertThat(response(batch).lines().filter(line -> line.contains("\"text\""))).isEmpty();
        }
        assertThat(node.get("/kv/late", ADMIN).statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3 << 20})
    void anUploadFailsIfItsTokenLosesThePermission(int length) throws IOException {
        try (Socket upload = open(node, "PUT /kv/upload")) {
            send(upload, "a".repeat(length));
            replace(TokenFile.token("user", "", "read"));
            send(upload, "");
            assertThat(response(upload)).startsWith("HTTP/1.1 403");
        }
        assertThat(node.get("/kv/upload", ADMIN).statusCode()).isEqualTo(404);
    }

    @Test
    void aRevokedImportWritesNothingMoreAndBlocksNoRestore() throws IOException {
        List<String> backup = backup("imported/");
        try (Socket restore = open(node, "POST /cluster/import")) {
            send(restore, backup.get(0) + backup.get(1));
            awaitKey(node, key(backup.get(1)));
            replace("");
            assertThat(node.send("POST", "/cluster/import", backup.get(0) + "{\"keys\":0}", ADMIN).statusCode())
                    .isEqualTo(200);
            send(restore, backup.get(2) + backup.get(3));
            send(restore, "");
            assertThat(response(restore)).startsWith("HTTP/1.1 401");
        }
        assertThat(node.get("/kv/" + key(backup.get(2)), ADMIN).statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/cluster/export?prefix=large/", "/kv/large/one"})
    void aDownloadEndsWhenItsTokenIsRemoved(String path) throws IOException {
        try (Socket download = open(node, "GET " + path)) {
            assertThat(download.getInputStream().readNBytes(100_000)).hasSize(100_000);
            replace("");
            assertThat(response(download).length()).isLessThan(20 << 20);
        }
    }

    @Test
    void theExpiryOfATokenEndsABatchButNeitherAnUploadNorAnExportNorAnImport() throws IOException {
        List<String> backup = backup("expiring/");
        try (Socket upload = open(node, "PUT /kv/outlasting");
                Socket export = open(node, "GET /cluster/export?prefix=large/");
                Socket restore = open(node, "POST /cluster/import");
                Socket batch = open(node, "POST /kv/")) {
            send(upload, "a".repeat(3 << 20));
            assertThat(export.getInputStream().readNBytes(100_000)).hasSize(100_000);
            replace(TokenFile.token("user", "", ALL).replace("rules:", "expires: 2020-01-01T00:00:00Z, rules:"));
            send(restore, String.join("", backup));
            send(batch, "{\"get\":\"filler\"}\n");
            for (Socket each : List.of(upload, restore, batch)) {
                send(each, "");
            }
            assertThat(response(upload)).startsWith("HTTP/1.1 201");
            assertThat(response(export)).contains("{\"keys\":1}");
            assertThat(response(restore)).contains("\"imported\":2");
            assertThat(response(batch)).contains("\"check\":\"expiry\"");
        }
    }

    @Test
    void aShutdownLosesNoLineOfAnUnreadBatchOrAnOpenImport() throws IOException {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        List<String> backup = backup("restored/");
        TOKENS.write(TokenFile.token("user", "", ALL));
        RunningGateway stopping = start(new AuditLog(AuditLog.Level.WRITES, "alone", lines::add));
        stopping.put("/kv/filler", "a".repeat(1 << 20), ADMIN);
        try (Socket batch = open(stopping, "POST /kv/");
                Socket restore = open(stopping, "POST /cluster/import");
                stopping) {
            send(batch, "{\"get\":\"filler\"}\n".repeat(30) + "{\"put\":\"unread\",\"text\":\"1\",\"ttl\":\"1h\"}\n");
            send(restore, backup.get(0) + backup.get(1));
            awaitKey(stopping, "unread");
            awaitKey(stopping, key(backup.get(1)));
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(lines)
                    .anyMatch(line -> line.matches(".*\"unread\".*\"applied\".*\"expiresAt\".*"))
                    .anyMatch(line -> line.matches(".*/cluster/import.*\"started\".*")));
        }
        assertThat(lines).filteredOn(line -> line.contains("\"unread\"")).hasSize(1);
    }

    /** The lines of a backup of two keys, which are then deleted. */
    private static List<String> backup(String prefix) {
        List.of("a", "b").forEach(name -> node.put("/kv/" + prefix + name, "1", ADMIN));
        String backup = node.get("/cluster/export?prefix=" + prefix, ADMIN).body();
        node.send("DELETE", "/dav/" + prefix, "", ADMIN);
        return backup.lines().map(line -> line + "\n").toList();
    }

    private static String key(String line) {
        return Json.parse(line).orElseThrow().text("key");
    }

    private static void awaitKey(RunningGateway of, String key) {
        await().atMost(TIMEOUT).until(() -> of.get("/kv/" + key, ADMIN).statusCode() == 200);
    }

    private static void replace(String token) {
        node.bean(Authenticator.class)
                .replace(AccessTokens.parse("tokens:\n" + TokenFile.token("admin", "", ALL) + token));
    }

    /** Begins a request. One with a body is chunked, and has passed authentication when this returns. */
    private static Socket open(RunningGateway of, String request) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 << 10);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), of.port("local.server.port")));
        boolean hasBody = !request.startsWith("GET");
        socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                + "Authorization: Bearer the-token-of-user\r\nContent-Type: application/x-ndjson\r\n"
                + (hasBody ? "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n" : "") + "\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        for (String head = ""; hasBody && !head.endsWith("\r\n\r\n");) {
            head += (char) socket.getInputStream().readNBytes(1)[0];
        }
        return socket;
    }

    /** An empty chunk ends the body. */
    private static void send(Socket socket, String chunk) throws IOException {
        socket.getOutputStream().write((Integer.toHexString(chunk.length()) + "\r\n" + chunk + "\r\n")
                .getBytes(StandardCharsets.US_ASCII));
    }

    private static String response(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
}
