package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.FreePorts;

final class TokenAuthorizationIT {

    private static final String OPS = "Authorization: Bearer the-token-of-ops";
    private static final String SHOP = "Authorization: Bearer the-token-of-shop";
    private static final String WRITER = "Authorization: bearer  the-token-of-writer==";
    private static final String MONITOR = "Authorization: Bearer the-token-of-monitor";
    private static final Duration RELOAD = Duration.ofSeconds(20);

    @TempDir
    private static Path directory;
    private static RunningGateway gateway;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(tokensFile(), "tokens:\n"
                + token("ops", "the-token-of-ops", "", "read, write, delete, admin")
                + token("wall", "the-token-of-monitor", "", "monitor")
                + token("shop", "the-token-of-shop", "carts/", "read, write, delete")
                + token("writer", "the-token-of-writer==", "log/", "write"));
        gateway = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokensFile());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/kv/a", "/kv/..a", "/cluster", "/cluster/export", "/kv", "/problems/not-found", "/error",
            "/v3/api-docs/x", "/actuator/prometheus"})
    void asksForATokenWhereNoneIsShown(String path) {
        HttpResponse<String> reply = gateway.get(path);
        assertThat(reply.statusCode()).isEqualTo(401);
        assertThat(reply.headers().firstValue("WWW-Authenticate")).contains("Bearer");
        assertThat(reply.body()).contains("\"type\":\"/problems/unauthenticated\"");
    }

    /** Such a path could be routed differently from the path for which the token was authorized. */
    @ParameterizedTest
    @ValueSource(strings = {"/cluster;x/export", "//cluster", "/%63luster"})
    void refusesPathsThatCanBeReadInTwoWays(String path) {
        assertThat(gateway.get(path).statusCode()).isEqualTo(400);
        assertThat(gateway.get(path, "Authorization: Bearer the-token-of-ops").statusCode()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Authorization: Bearer another", "Authorization: Bearer", "Authorization: Basic eDp5",
            "Authorization: Bearer the-token-of-ops x", "Authorization: the-token-of-ops", "Cookie: the-token-of-ops"})
    void rejectsUnknownTokens(String header) {
        assertThat(gateway.get("/kv/a", header).statusCode()).isEqualTo(401);
        assertThat(gateway.get("/kv/a", OPS, header).statusCode())
                .isEqualTo(header.startsWith("Authorization") ? 401 : 404);
    }

    @ParameterizedTest
    @CsvSource({"PUT, /kv/carts/1, 201", "GET, /kv/carts/none, 404", "HEAD, /kv/carts/none, 404",
            "DELETE, /kv/carts/2, 204", "GET, /kv/c%61rts%2Fnone, 404", "PATCH, /kv/carts/1, 415",
            "POST, /kv/log/1?add=1, 403",
            "GET, /kv/carts, 403", "PUT, /kv/Carts/1, 403", "GET, /kv//carts/1, 403", "DELETE, /kv/%20carts/1, 403",
            "GET, /cluster, 403", "POST, /cluster/drain, 403", "POST, /cluster/import, 403", "GET, /nowhere, 404"})
    void doesForATokenWhatItsRulesAllow(String method, String path, int status) {
        assertThat(gateway.send(method, path, method.equals("PUT") ? "x" : "", SHOP).statusCode()).isEqualTo(status);
    }

    @Test
    void aWriterGetsTheTagButNotTheValue() {
        assertThat(gateway.put("/kv/log/1", "secret", WRITER).statusCode()).isEqualTo(201);
        HttpResponse<String> failed = gateway.put("/kv/log/1", "x", WRITER, "If-None-Match: *");
        assertThat(failed.statusCode()).isEqualTo(412);
        assertThat(failed.headers().firstValue("ETag")).isPresent();
        assertThat(gateway.get("/kv/log/1", WRITER).statusCode()).isEqualTo(403);
        assertThat(gateway.send("DELETE", "/kv/log/1", "", WRITER).statusCode()).isEqualTo(403);
        assertThat(gateway.send("POST", "/kv/log/1?add=0", "", WRITER).statusCode())
                .as("a change tells something of the value").isEqualTo(403);
    }

    @Test
    void checksEveryOperationOfABatch() {
        String type = "Content-Type: application/x-ndjson";
        assertThat(gateway.send("POST", "/kv/", "{\"get\":\"a\"}", type).statusCode()).isEqualTo(401);
        HttpResponse<String> reply = gateway.send("POST", "/kv/", """
                {"put":"log/2","text":"secret"}
                {"get":"log/2"}
                {"delete":"log/2"}
                {"put":"carts/2","text":"x"}
                """, type, WRITER);
        assertThat(reply.body().lines().map(line -> line.replaceAll(".*\"status\":(\\d+).*", "$1")))
                .containsExactly("201", "403", "403", "403");
        assertThat(reply.body()).doesNotContain("secret");
    }

    @Test
    void metricsOnTheClientPortNeedAnAdministrator() {
        TokenFile tokens = TokenFile.create();
        int port = FreePorts.draw();
        try (RunningGateway own = RunningGateway.start("--kadmos.http.auth.mode=token", "--server.port=" + port,
                "--management.server.port=" + port, "--kadmos.http.auth.tokens-file=" + tokens.path())) {
            assertThat(own.get("/actuator/prometheus", TokenFile.ADMIN).body()).contains("kadmos_");
            assertThat(own.get("/actuator/prometheus", TokenFile.READER).statusCode()).isEqualTo(403);
        } finally {
            tokens.delete();
        }
    }

    @Test
    void refusesAListingOfWhichATokenMayReadNothing() {
        TokenFile tokens = TokenFile.create();
        try (RunningGateway own = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens.path())) {
            for (String type : new String[]{"Accept: application/json", "Accept: application/x-ndjson"}) {
                assertThat(Stream.of("prefix=flags/", "prefix=flags/&delimiter=/", "prefix=flags/&values", "before=a",
                        "after=s").map(query -> own.get("/kv/?" + query, TokenFile.READER, type).statusCode()))
                        .containsOnly(403);
                assertThat(Stream.of("", "prefix=read", "after=readers/z", "delimiter=/&after=readers/",
                        "prefix=readers/&after=s")
                        .map(query -> own.get("/kv/?" + query, TokenFile.READER, type).statusCode())).containsOnly(200);
            }
        } finally {
            tokens.delete();
        }
    }

    @Test
    void listsWhatATokenMayRead() {
        Stream.of("/kv/carts/7", "/kv/cartography", "/kv/log/7").forEach(path -> gateway.put(path, "x", OPS));
        assertThat(gateway.get("/kv/").statusCode()).isEqualTo(401);
        assertThat(gateway.get("/kv/", OPS).body()).contains("carts/7", "cartography", "log/7");
        assertThat(gateway.get("/kv/", SHOP).body()).contains("carts/7").doesNotContain("cartography", "log/7");
        assertThat(gateway.get("/kv/?prefix=cart&delimiter=a", SHOP).body()).doesNotContain("cartogra");
        assertThat(gateway.get("/kv/?prefix=log/", SHOP).statusCode()).isEqualTo(403);
        assertThat(gateway.get("/kv/", WRITER, "Accept: application/x-ndjson").statusCode()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"/cluster, 200", "/cluster/export, 200", "/kv/absent, 404", "/nowhere, 404", "/demo, 404",
            "/kv/%FF, 400"})
    void letsAnAdministratorEverywhere(String path, int status) {
        assertThat(gateway.get(path, OPS).statusCode()).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/nodes", "/routing-table", "/lookup?key=payroll", "/placement?key=payroll",
            "/explain?key=payroll", "/usage", "/stop-check", "/replication", "/drain", "/files"})
    void showsAMonitorTheClusterButNoValue(String path) {
        gateway.put("/kv/payroll", "confidential", OPS);
        HttpResponse<String> response = gateway.get("/cluster" + path, MONITOR);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).doesNotContain("confidential");
        assertThat(gateway.get("/cluster" + path, SHOP).body()).contains("monitor or admin permission");
    }

    @ParameterizedTest
    @CsvSource({"/kv?prefix=carts/, 400, /kv/", "/cluster/a-later-route, 404, no such path", "/demo, 404, no such path",
            "/v1/kv/carts/7, 404, no such path"})
    void givesEveryValidTokenTheSameErrorForAnUnknownRoute(String path, int status, String advice) {
        HttpResponse<String> ofAdmin = gateway.get(path, OPS);
        assertThat(ofAdmin.statusCode()).isEqualTo(status);
        assertThat(List.of(gateway.get(path, SHOP).body(), gateway.get(path, MONITOR).body()))
                .containsOnly(ofAdmin.body());
        assertThat(ofAdmin.body()).contains(advice);
        assertThat(gateway.get(path).statusCode()).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({"GET, /kv/payroll", "PUT, /kv/payroll", "DELETE, /kv/payroll", "GET, /cluster/export",
            "POST, /cluster/import", "POST, /cluster/drain", "POST, /cluster/recover", "GET, /cluster/damaged",
            "POST, /cluster/damaged", "POST, /cluster/nodes/0/give-up"})
    void letsAMonitorNeitherReadNorChange(String method, String path) {
        assertThat(gateway.send(method, path, "", MONITOR).statusCode()).isEqualTo(403);
    }

    @Test
    @Tag("long")
    void keepsTheEventStreamOfAMonitorOpen() {
        try (Stream<String> lines = gateway.lines("/cluster/events", MONITOR).body()) {
            assertThat(lines.anyMatch(":"::equals)).as("a heartbeat follows the snapshot").isTrue();
        }
    }

    @Test
    void staticResourcesNeedNoToken() {
        assertThat(gateway.get("/console/nothing-here").statusCode()).isEqualTo(404);
        assertThat(gateway.get("/console/../cluster").statusCode()).isEqualTo(400);
        assertThat(gateway.get("/console/..;/cluster").statusCode()).isEqualTo(400);
        assertThat(gateway.management("/actuator/health/readiness").statusCode()).isEqualTo(200);
    }

    @Test
    void respondsBeforeItReadsABody() throws IOException {
        String head = "PUT /kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n";
        assertThat(gateway.raw(head.getBytes(StandardCharsets.US_ASCII), Duration.ofSeconds(1)))
                .startsWith("HTTP/1.1 401");
    }

    @Test
    @Tag("long")
    void takesANewFileAndKeepsTheOldOneIfTheNewOneIsBad() throws Exception {
        String before = Files.readString(tokensFile());
        Files.writeString(tokensFile(), before + token("late", "the-late-token", "late/", "read"));
        await().atMost(RELOAD).until(() -> statusOfTheLateToken() == 404);
        Files.writeString(tokensFile(), "tokens: nonsense");
        await().atMost(RELOAD).untilAsserted(
                () -> assertThat(gateway.get("/cluster/files", OPS).body()).contains("\"error\":\""));
        assertThat(statusOfTheLateToken()).isEqualTo(404);
        Files.writeString(tokensFile(), before);
        await().atMost(RELOAD).until(() -> statusOfTheLateToken() == 401);
    }

    private static int statusOfTheLateToken() {
        return gateway.get("/kv/late/a", "Authorization: Bearer the-late-token").statusCode();
    }

    private static Path tokensFile() {
        return directory.resolve("tokens.yaml");
    }

    private static String token(String name, String text, String prefix, String allow) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.US_ASCII));
        return "  - {name: %s, sha256: \"%s\", rules: [{prefix: \"%s\", allow: [%s]}]}%n".formatted(name,
                HexFormat.of().formatHex(hash), prefix, allow);
    }
}
