package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

import io.kadmos.access.TestIssuer;
import io.kadmos.access.TokenEntry;
import io.kadmos.cli.common.Failure;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Manages tokens and policies with the command line. Each change waits three seconds, so many run at once. */
@Tag("long")
final class StoredAccessIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ADMIN = "the-token-of-admin";
    private static final String WRITE_ONCE = "policies:\r\n  - {prefix: releases/, write-once: true}\r\n";

    @TempDir
    private Path directory;

    @Test
    void tokensAndPoliciesApplyAtOnceAndReturnFromABackup() throws IOException {
        String backup = directory.resolve("backup.ndjson").toString();
        String policies = WRITE_ONCE + "# more than a line of a backup with small values may have\r\n".repeat(300);
        Path yaml = Files.writeString(directory.resolve("p.yaml"), policies, StandardCharsets.UTF_16);
        List<String> tokens;
        try (RunningGateway node = start()) {
            tokens = atOnce(node, "token add shop --prefix releases/", "token add later --all-keys --expires 90d",
                    "policy apply " + yaml, "token revoke reader");
            assertThat(tokens.getFirst()).matches("[0-9a-f]{64}");
            assertThat(Stream.of("releases/1", "releases/1", "other").map(key -> put(node, key, tokens.getFirst())))
                    .containsExactly(201, 409, 403);
            assertThat(run(node, ADMIN, "token list").succeeded()).containsPattern("admin +file")
                    .doesNotContain("reader")
                    .containsPattern("shop +cluster +admin +never +read,write,delete for releases/");
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(node.management("/actuator/prometheus").body())
                    .containsPattern("kadmos_client_requests_total.*client=\"shop\".* 3"));
            assertThat(run(node, ADMIN, "policy get").succeeded()).isEqualTo(policies);
            assertThat(run(node, ADMIN, "status").out())
                    .contains("token reader is revoked, so its entry has no effect");
            assertThat(node.get("/cluster/export?prefix=r", TokenFile.ADMIN).body()).doesNotContain("access");
            run(node, ADMIN, "backup " + backup).succeeded();

            // A token that is pasted in place of its hash is revoked too.
            assertThat(atOnce(node, "token revoke " + tokens.get(1), "token revoke reader"))
                    .containsExactly("Revoked later on all nodes", "Revoked reader on all nodes");
            assertThat(run(node, ADMIN, "token revoke reader").err()).contains("already revoked");
            assertThat(run(node, ADMIN, "restore --yes --tokens " + backup).err())
                    .contains("later, because it is revoked");
            assertThat(put(node, "k", tokens.get(1))).isEqualTo(401);
        }
        try (RunningGateway node = start("--kadmos.limits.max-value-bytes=1KB")) {
            assertThat(node.send("POST", "/cluster/import?keysOnly", Files.readString(Path.of(backup)), TokenFile.ADMIN)
                    .statusCode()).isEqualTo(200);
            assertThat(run(node, ADMIN, "restore --dry-run " + backup).err()).contains("without --tokens");
            assertThat(run(node, ADMIN, "restore --yes " + backup).err()).contains("without --tokens",
                    "without --policies", "Restored 1 revocation");
            assertThat(put(node, "releases/1", tokens.getFirst())).isEqualTo(401);
            assertThat(run(node, ADMIN, "policy get").exitCode()).isEqualTo(Failure.NOT_FOUND);

            assertThat(run(node, ADMIN, "restore --yes --tokens --policies " + backup).err())
                    .contains("Restored 2 tokens", "does not know the revocations after the backup");
            assertThat(put(node, "releases/1", tokens.getFirst())).isEqualTo(409);
            assertThat(node.get("/kv/readers/a", TokenFile.READER).body()).contains("the token is revoked");
        }
    }

    @Test
    void aListedTokenCanBeSentBackWithOtherRules() {
        try (RunningGateway node = start()) {
            String token = run(node, ADMIN, "token add shop --rule a/=write --rule b/=read --expires 1d").succeeded()
                    .strip();
            assertThat(Stream.of("a/1", "b/1").map(key -> put(node, key, token))).containsExactly(201, 403);
            String listed = run(node, ADMIN, "token list --json").json().list("tokens", Json.class).getLast()
                    .toString();

            assertThat(node.put("/cluster/tokens/shop", listed.replace("a/", "c/"), TokenFile.ADMIN).statusCode())
                    .isEqualTo(200);

            assertThat(Stream.of("a/2", "c/2").map(key -> put(node, key, token))).containsExactly(403, 201);
        }
    }

    @Test
    void anUploadDoesNotOverwriteAKeyThatBecomesWriteOnceMeanwhile() throws IOException {
        byte[] half = new byte[16 << 20]; // more than the sockets buffer
        try (RunningGateway node = start();
                Socket upload = new Socket(InetAddress.getLoopbackAddress(), node.port("local.server.port"))) {
            node.put("/kv/releases/1", "released", TokenFile.ADMIN);
            upload.getOutputStream().write(("PUT /kv/releases/1 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                    + TokenFile.ADMIN + "\r\nContent-Length: " + 2 * half.length + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            upload.getOutputStream().write(half);
            assertThat(node.put("/cluster/policies", WRITE_ONCE, TokenFile.ADMIN).statusCode()).isEqualTo(200);
            upload.getOutputStream().write(half);

            assertThat(new String(upload.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .contains("HTTP/1.1 503", "not-applied", "policy");
            assertThat(node.get("/kv/releases/1", TokenFile.ADMIN).body()).isEqualTo("released");
        }
    }

    @Test
    void rejectsInvalidInputWithItsLineAndReportsAFileWithoutEffect() throws IOException {
        Path policies = Files.writeString(directory.resolve("p.yaml"), "policies: [{prefix: old/}]");
        Path next = Files.writeString(directory.resolve("next.yaml"), WRITE_ONCE);
        String entry = "\uFEFF{\r\n\t\"sha256\":\"" + TokenEntry.hashOf("curl")
                + "\",\r\n\t\"rules\":[{\"prefix\":\"a\\/\",\"allow\":[\"%s\"]}]\r\n}";
        try (RunningGateway node = start("--kadmos.policies.file=" + policies)) {
            assertThat(node.put("/cluster/policies", WRITE_ONCE.replace("true", "maybe"), TokenFile.ADMIN).body())
                    .contains("\"status\":400", "\"line\":2", "maybe");
            assertThat(node.put("/cluster/tokens/a", entry.formatted("wirte"), TokenFile.ADMIN).body())
                    .contains("\"status\":400", "\"line\":3", "allow must contain only");
            Map.of("token add reader --all-keys", "another token is named",
                    "token add a --all-keys --expires 2001-01-01", "in the future",
                    "token add a --all-keys --expires soon", "--expires must", "token revoke admin",
                    "cannot revoke itself",
                    "token revoke nobody", "kadmos token list", "policy apply " + next, "--replace-files",
                    "policy apply --replace-files " + next, "would lose their policy: old/")
                    .forEach((command, cause) -> assertThat(run(node, ADMIN, command)).returns("", Invocation::out)
                            .extracting(Invocation::err).asString().contains(cause));
            assertThat(node.bean(Node.class).access().document()).isEqualTo(AccessDocument.EMPTY);

            assertThat(node.put("/cluster/tokens/a", entry.formatted("write"), TokenFile.ADMIN,
                    "Content-Type: application/x-www-form-urlencoded").statusCode()).isEqualTo(201);
            assertThat(put(node, "a/b", "curl")).isEqualTo(201);
            atOnce(node, Stream.concat(Stream.of("policy apply --replace-files --prune " + next),
                    IntStream.range(0, 12).mapToObj(i -> "token add --all-keys t" + i)).toArray(String[]::new));
            assertThat(run(node, ADMIN, "token list --json").json().list("tokens", Json.class)).hasSize(15);
            assertThat(run(node, ADMIN, "status").out()).contains("p.yaml: the file has no effect",
                    "overwrite the file with the output of kadmos policy get");
            Files.writeString(next, "policies: [{prefix: releases/, quota: 1MB}]");
            assertThat(run(node, ADMIN, "policy apply " + next).err()).contains("releases/ is no longer write-once");
            assertThat(run(node, ADMIN, "policy reset").err()).contains("each node whose file lacks them: releases/");
            run(node, ADMIN, "policy reset --prune").succeeded();
            assertThat(run(node, ADMIN, "usage").out()).contains("old/").doesNotContain("releases/");
        }
    }

    @Test
    void warnsOfTooManyRevocationsWhileTokensCanStillBeAdded() {
        try (RunningGateway node = start()) {
            node.bean(Node.class).access().revoke(IntStream.range(0, 5_000)
                    .mapToObj(i -> TokenEntry.hashOf("job-" + i)).collect(Collectors.toSet()), "nightly-ci").join();

            assertThat(run(node, ADMIN, "token add next --all-keys")).returns(0, Invocation::exitCode)
                    .extracting(Invocation::err)
                    .asString().contains("5000 revocations use 52%");
            assertThat(run(node, ADMIN, "status").out()).contains("5000 revocations use 52%");
        }
    }

    @Test
    void aJobCreatesNoPermanentTokenAndAnEditOfOneFileEndsALockout() throws IOException {
        TestIssuer issuer = new TestIssuer("one");
        String setting = issuer.writeFiles(directory);
        String jobs = """
                issuers: [{name: ci, url: '%s', audience: kadmos, jwks-file: keys.json}]
                identities: [{name: job, issuer: ci, claims: {sub: 'repo:*'}, rules: [{prefix: '', allow: [admin]}]}]
                """.formatted(TestIssuer.URL);
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"),
                "tokens:\n" + TokenFile.token("admin", "", "admin") + jobs);
        try (RunningGateway node = start(setting)) {
            String job = issuer.sign(TestIssuer.claims(Instant.now()));
            String brief = run(node, job, "token add brief --allow admin --expires 2m").succeeded().strip();
            assertThat(List.of(job, brief))
                    .allMatch(token -> run(node, token, "token add forever --all-keys").err()
                            .contains("must not outlive"));

            assertThat(node.get("/cluster/export", TokenFile.ADMIN).body()).contains("tokens").doesNotContain("brief");
            run(node, brief, "token revoke admin").succeeded();
            Files.writeString(tokens,
                    "tokens:\n" + TokenFile.token("admin", "", "admin") + TokenFile.token("rescue", "", "admin"));
            await().atMost(TIMEOUT).until(() -> run(node, "the-token-of-rescue", "token list").exitCode() == 0);
            assertThat(run(node, ADMIN, "token list").err()).contains("the token is revoked");
        }
    }

    /** The node has never joined, so it cannot know what has been revoked. */
    @Test
    void onlyMonitoringAndLocalReadsAreAuthenticatedWithoutAFreshCopy() {
        try (RunningGateway node = RunningGateway.begin(
                settings("--kadmos.cluster.initial-members=alone,absent", "--kadmos.peer.insecure=true"))) {
            ToIntFunction<String> status = request -> node.send(request.split(" ", 2)[0], request.split(" ", 2)[1], "",
                    "Authorization: Bearer possibly-stored").statusCode();

            assertThat(List.of("GET /kv/a", "PUT /kv/a?consistency=local", "GET /kv/?consistency=local", "POST /txn",
                    "PROPFIND /dav/", "GET /cluster/export", "POST /cluster/import", "PUT /cluster/tokens/a"))
                    .allMatch(request -> status.applyAsInt(request) == 503);
            assertThat(List.of("GET /kv/a?consistency=local", "GET /cluster", "GET /cluster/stop-check",
                    "GET /auth/whoami", "POST /cluster/drain", "POST /cluster/recover", "GET /cluster/damaged"))
                    .allMatch(request -> status.applyAsInt(request) == 401);
            assertThat(node.get("/kv/a").statusCode()).isEqualTo(401);
            assertThat(node.get("/kv/a", TokenFile.ADMIN).statusCode()).isEqualTo(503);
            assertThat(node.get("/kv/a?follow", TokenFile.ADMIN, "Accept: text/event-stream").body())
                    .startsWith("retry: ");
            await().atMost(TIMEOUT).until(() -> node.management("/actuator/prometheus").body().contains("\"admin\""));
            assertThat(node.management("/actuator/prometheus").body())
                    .containsPattern("kv_operations_seconds_count.*\"put\",outcome=\"not-applied\".* 1");
        }
    }

    @Test
    void revokesOnAFullDiskAndRestartsWithALargeDocument() throws IOException {
        RocksDB.loadLibrary(); // or the node loads it from the directory, which Windows then cannot delete
        String[] full = {"--kadmos.storage.engine=rocksdb", "--kadmos.node.data-dir=" + directory.resolve("data"),
                "--kadmos.storage.high-watermark=0%"};
        Path yaml = Files.writeString(directory.resolve("p.yaml"), WRITE_ONCE + "# padding\n".repeat(26_000));
        try (RunningGateway node = start(full)) {
            await().atMost(TIMEOUT).until(() -> put(node, "a", ADMIN) == 507);
            atOnce(node, "policy apply " + yaml, "token revoke reader");
        }
        try (RunningGateway node = start(full)) {
            assertThat(node.get("/kv/readers/a", TokenFile.READER).statusCode()).isEqualTo(401);
            assertThat(run(node, ADMIN, "policy get").succeeded()).isEqualTo(Files.readString(yaml));
        }
    }

    private RunningGateway start(String... more) {
        return RunningGateway.start(settings(more));
    }

    private String[] settings(String... more) {
        TokenFile file = new TokenFile(directory.resolve("usual.yaml"));
        file.write(TokenFile.token("reader", "readers/", "read"));
        return Stream
                .concat(Stream.of("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + file.path()),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private static int put(RunningGateway node, String key, String token) {
        return node.put("/kv/" + key, UUID.randomUUID().toString(), "Authorization: Bearer " + token).statusCode();
    }

    private List<String> atOnce(RunningGateway node, String... commands) {
        return Stream.of(commands).gather(Gatherers.mapConcurrent(commands.length,
                command -> run(node, ADMIN, command).succeeded().strip())).toList();
    }

    /** Spaces separate the arguments, except in the path of the temporary directory. */
    private Invocation run(RunningGateway node, String token, String command) {
        return Invocation.of(
                Map.of("KADMOS_URL", "http://127.0.0.1:" + node.port("local.server.port"), "KADMOS_TOKEN", token),
                Stream.of(command.replace(directory.toString(), "DIRECTORY").split(" "))
                        .map(each -> each.replace("DIRECTORY", directory.toString())).toArray(String[]::new));
    }
}
