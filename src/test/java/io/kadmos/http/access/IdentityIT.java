package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.JWTClaimsSet;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.access.AuditLog;
import io.kadmos.access.TestIssuer;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;

/** Tests JWTs, anonymous reads and the audit log on every kind of route. */
@SuppressWarnings("NullAway.Init")
final class IdentityIT {

    private static final String OPS = "Authorization: Bearer token";
    private static final String LINES = "Content-Type: application/x-ndjson";
    private static final TestIssuer ISSUER = new TestIssuer("one");
    private static final BlockingQueue<String> AUDIT = new LinkedBlockingQueue<>();
    private static RunningGateway gateway;

    private final String job = bearer(TestIssuer.claims(Instant.now()));

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        gateway = RunningGateway.startWith(AuditLog.class, new AuditLog(AuditLog.Level.WRITES, "alone", AUDIT::add),
                "--kadmos.http.auth.mode=token", ISSUER.writeFiles(directory), "--server.address=127.0.0.1");
        gateway.put("/kv/public/a", "open", OPS);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @CsvSource({"GET, /kv/public/a, 200", "HEAD, /kv/public/a, 200", "GET, /dav/public/a, 200",
            "GET, /kv/public/a?consistency=local, 200", "GET, /kv/public/none, 404", "GET, /kv/private, 401",
            "PUT, /kv/public/a, 401", "DELETE, /kv/public/a, 401", "COPY, /kv/public/a, 401",
            "PROPFIND, /dav/public/a, 401", "GET, /dav/public/, 401", "GET, /kv/?prefix=public/, 401",
            "GET, /kv/public/a?follow, 401", "GET, /kv/public/a?%77ait=1s, 401", "POST, /kv/, 401",
            "GET, /auth/whoami, 401"})
    void allowsOnlyPlainReadsWithoutAToken(String method, String path, int status) {
        assertThat(gateway.send(method, path, "").statusCode()).isEqualTo(status);
    }

    @Test
    void neitherAnInvalidTokenNorAReboundHostIsAnonymous() throws IOException {
        assertThat(gateway.get("/kv/public/a", "Authorization: Bearer wrong").statusCode()).isEqualTo(401);
        assertThat(gateway.raw("GET /kv/public/a HTTP/1.1\r\nHost: rebound.test\r\nConnection: close\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII), Duration.ofMinutes(1))).startsWith("HTTP/1.1 401");
    }

    @Test
    void aTokenMayReadWhatAnyoneMay() {
        assertThat(gateway.get("/kv/public/a", job).body()).isEqualTo("open");
        assertThat(gateway.get("/kv/?prefix=public/", job).body()).doesNotContain("public/a");
    }

    @Test
    void aTokenThatMatchesNothingCanOnlyAskWhoItIs() {
        String stranger = bearer(TestIssuer.claims(Instant.now()).subject("repo:other"));
        assertThat(gateway.get("/kv/", stranger).statusCode()).isEqualTo(403);
        assertThat(gateway.send("POST", "/auth/session", "", stranger).statusCode()).isEqualTo(403);
        assertThat(gateway.get("/auth/whoami", stranger).body()).contains("\"identities\":[]", "repo:other");
    }

    @Test
    void takesALongTokenAsThePassword() {
        String pair = "ci:" + ISSUER.sign(TestIssuer.claims(Instant.now()).claim("pad", "x".repeat(3_000)));
        assertThat(gateway.get("/kv/tofu/none", "Authorization: Basic "
                + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.US_ASCII))).statusCode())
                .isEqualTo(404);
    }

    @Test
    void recordsEachChangeAndDenialOnEveryRoute() throws InterruptedException {
        String audited = bearer(TestIssuer.claims(Instant.now()).subject("repo:shop:routes"));
        gateway.put("/kv/tofu/d/a", "a secret value", audited);
        gateway.get("/kv/tofu/d/a", audited);
        gateway.put("/kv/tofu/d/a", "a secret value", audited, "If-None-Match: *");
        gateway.get("/kv/other", audited);
        gateway.send("LOCK", "/kv/tofu/lock", "a secret value", audited);
        gateway.send("POST", "/kv/", """
                {"put":"tofu/d/b","text":"a secret value"}
                {"get":"tofu/d/b"}
                {"delete":"other"}
                """, audited, LINES);
        gateway.send("MOVE", "/kv/tofu/d/b", "", audited, "Destination: /kv/tofu/c");
        gateway.send("DELETE", "/dav/tofu/d/", "", audited);
        gateway.send("POST", "/auth/session", "", audited);
        gateway.send("POST", "/cluster/drain", "", audited);
        expect("repo:shop:routes", "PUT tofu/d/a 201 applied", "PUT tofu/d/a 412 not-applied", "GET other 403 denied",
                "LOCK tofu/lock 200 applied", "PUT tofu/d/b 201 applied", "DELETE other 403 denied",
                "PUT tofu/c 201 applied", "MOVE tofu/d/b 201 applied", "DELETE tofu/d/a 204 applied",
                "DELETE tofu/d/ 0 started", "DELETE tofu/d/ 204 applied", "POST /auth/session 200 applied",
                "POST /cluster/drain 403 denied");
    }

    @Test
    void tellsAReleaseFromNoneAndNamesADeniedDestination() throws InterruptedException {
        String audited = bearer(TestIssuer.claims(Instant.now()).subject("repo:shop:locks"));
        List.of("LOCK", "UNLOCK", "UNLOCK").forEach(method -> gateway.send(method, "/kv/tofu/l", "me", audited));
        gateway.send("COPY", "/kv/tofu/l", "", audited, "Destination: /kv/elsewhere");
        assertThat(expect("repo:shop:locks", "LOCK tofu/l 200 applied", "UNLOCK tofu/l 200 applied",
                "UNLOCK tofu/l 200 not-applied", "COPY tofu/l 403 denied"))
                .anyMatch(line -> line.text("destination").equals("elsewhere"));
    }

    @Test
    void recordsAdministrativeActions() throws InterruptedException {
        String backup = gateway.get("/cluster/export?prefix=public/", OPS).body();
        gateway.send("POST", "/cluster/import?existing=replace", backup, OPS, LINES);
        gateway.send("POST", "/cluster/recover", "{}", OPS, "Content-Type: application/json");
        assertThat(expect("/cluster/", "GET /cluster/export 0 started", "GET /cluster/export 200 read",
                "POST /cluster/import 0 started", "POST /cluster/import 200 applied",
                "POST /cluster/recover 200 not-applied").toString())
                .contains("\"prefix\":\"public/\"", "\"imported\":1", "\"identities\":[\"ops\"]");
    }

    @Test
    void keysAndClaimsCannotForgeALine() throws InterruptedException {
        String subject = "repo:shop:forger\"}\n{\"log\":\"audit\u001b[2J";
        HttpResponse<String> put = gateway.put("/kv/tofu/%22%7D%E2%80%A8", "",
                bearer(TestIssuer.claims(Instant.now()).subject(subject)));
        Json line = expect("forger", "PUT tofu/\"}\u2028 201 applied").getFirst();
        assertThat(line.text("subject")).isEqualTo(subject);
        assertThat(line.text("address")).isEqualTo("127.0.0.1");
        assertThat(put.headers().firstValue("Kadmos-Version")).contains(line.text("version"));
    }

    /** Waits for the lines that contain a text. A line is written after its response, so the order may differ. */
    private static List<Json> expect(String text, String... expected) throws InterruptedException {
        List<Json> lines = new ArrayList<>();
        while (lines.size() < expected.length) {
            String line = Objects.requireNonNull(AUDIT.poll(1, TimeUnit.MINUTES), lines::toString);
            assertThat(line).matches("[ -~]+").doesNotContain("secret value", "eyJ");
            if (line.contains(text)) {
                lines.add(Json.parse(line).orElseThrow());
            }
        }
        assertThat(lines).map(line -> line.text("operation") + " " + line.text("key") + line.text("path") + " "
                + line.number("status") + " " + line.text("outcome")).containsExactlyInAnyOrder(expected);
        return lines;
    }

    private static String bearer(JWTClaimsSet.Builder claims) {
        return "Authorization: Bearer " + ISSUER.sign(claims);
    }
}
