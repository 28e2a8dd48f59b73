package io.kadmos.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.FreePorts;

/** A node that lacks the tokens or the policies file of its cluster serves no keys (protocol.md D6). */
@Tag("long")
final class RequiredSafeguardsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String OPEN = "--kadmos.http.auth.mode=none";

    private final TokenFile tokenFile = TokenFile.create();
    private final String[] tokens = {"--kadmos.http.auth.mode=token",
            "--kadmos.http.auth.tokens-file=" + tokenFile.path()};
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, RunningGateway> nodes = new HashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        nodes.values().forEach(RunningGateway::close);
        tokenFile.delete();
    }

    @Test
    void aSingleNodeThatHasRequiredTokensServesNoKeysWithoutAMode() {
        assertThat(ready(start("first", tokens)).put("/kv/a", "1", TokenFile.ADMIN).statusCode()).isEqualTo(201);

        assertUnprotected(start("first"), "kadmos.http.auth.mode=token");

        assertThat(ready(start("first", OPEN)).get("/kv/a").body()).isEqualTo("1");
    }

    @Test
    void aNodeThatJoinsWithoutTokensServesNoKeysAndIsNamedByTheStatus() {
        RunningGateway first = ready(start("first", tokens));
        first.put("/kv/a", "1", TokenFile.ADMIN);

        assertUnprotected(start("second"), "kadmos.http.auth.mode=token");
        awaitStatus(first, "Problem: second serves no keys");
        assertUnprotected(start("second"), "kadmos.http.auth.mode=token");

        ready(start("second", OPEN));
        awaitStatus(first, "Warning: second admits anyone");
    }

    @Test
    void aNodeThatJoinsWithoutAnAuditLogIsNamedByTheStatus() {
        RunningGateway first = ready(start("first", OPEN, "--kadmos.audit.level=writes"));

        ready(start("second", OPEN));

        awaitStatus(first, "Warning: second has the audit level off");
    }

    @Test
    void theStatusWarnsOfAQuotaThatIsNearlyFullOrHasRefusedAWriteThroughAnotherNode() throws IOException {
        String policies = "--kadmos.policies.file=" + Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: full/, quota: 10KB}, {prefix: maven/, quota: 10KB}]");
        RunningGateway first = ready(start("first", OPEN, policies));
        RunningGateway second = ready(start("second", OPEN, policies));

        await().atMost(TIMEOUT).until(() -> first.put("/kv/full/a", "x".repeat(9_500)).statusCode() < 300);
        await().atMost(TIMEOUT).until(() -> second.put("/kv/maven/a", "x".repeat(20_000)).statusCode() == 507);

        awaitStatus(first, "Warning: the quota of full/ is nearly full");
        awaitStatus(first, "Warning: the quota of maven/ has refused a write");
    }

    @Test
    void aNodeThatJoinsWithoutThePoliciesFileServesNoKeysUntilItHasHadOne() throws IOException {
        String policies = "--kadmos.policies.file=" + Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: releases/, write-once: true}]");
        RunningGateway first = ready(start("first", OPEN, policies));

        assertUnprotected(start("second", OPEN), "kadmos.policies.file");
        awaitStatus(first, "Problem: second serves no keys");
        assertUnprotected(start("second", OPEN), "kadmos.policies.file");

        ready(start("second", OPEN, policies));
        ready(start("second", OPEN));
    }

    /** Starts a node, or restarts it with its data directory. The node named first bootstraps the cluster. */
    private RunningGateway start(String name, String... settings) {
        Stream.ofNullable(nodes.remove(name)).forEach(RunningGateway::close);
        RunningGateway node = RunningGateway.begin(Stream.concat(Stream.of("--kadmos.http.auth.mode=auto",
                "--kadmos.node.name=" + name, "--kadmos.node.data-dir=" + directory.resolve(name),
                "--kadmos.storage.engine=rocksdb", "--kadmos.storage.high-watermark=100%",
                "--kadmos.replication.factor=1", "--kadmos.cluster.secret=correct horse battery staple",
                "--kadmos.peer.port=" + ports.computeIfAbsent(name, _ -> FreePorts.draw()),
                "--kadmos.peer.seeds=" + (name.equals("first") ? "" : "127.0.0.1:" + ports.get("first"))),
                Stream.of(settings)).toArray(String[]::new));
        nodes.put(name, node);
        return node;
    }

    private static RunningGateway ready(RunningGateway node) {
        await().atMost(TIMEOUT).until(() -> node.management("/actuator/health/readiness").statusCode() == 200);
        return node;
    }

    private static void assertUnprotected(RunningGateway node, String remedy) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(node.management("/actuator/health/readiness").body())
                .contains("OUT_OF_SERVICE", "\"unprotected\"", remedy));
        assertThat(List.of(node.get("/kv/a"), node.get("/kv/a?consistency=local"), node.get("/kv/"),
                node.put("/kv/releases/1", "other"), node.get("/cluster/export"))).allSatisfy(response -> {
                    assertThat(response.statusCode()).isEqualTo(503);
                    assertThat(response.body()).contains(remedy);
                });
        assertThat(node.get("/cluster").statusCode()).isEqualTo(200);
    }

    private static void awaitStatus(RunningGateway node, String finding) {
        Map<String, String> variables = Map.of("KADMOS_TOKEN", "the-token-of-admin", "KADMOS_URL",
                "http://127.0.0.1:" + node.port("local.server.port"));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Invocation.of(variables, "status").out()).contains(finding));
    }
}
