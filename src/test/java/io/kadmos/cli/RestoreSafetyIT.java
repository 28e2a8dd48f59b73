package io.kadmos.cli;

import static io.kadmos.http.TokenFile.ADMIN;
import static io.kadmos.http.TokenFile.READER;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.cli.common.Failure;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Tests that a restore or the deletion of a prefix changes only what its user has asked for. */
@Tag("long")
final class RestoreSafetyIT {

    private static final int LARGE = 2_200_000;

    @TempDir
    private Path directory;
    @AutoClose("delete")
    private final TokenFile tokens = TokenFile.create();
    @AutoClose
    private final RunningGateway node = start();

    @ParameterizedTest
    @ValueSource(ints = {1, LARGE})
    void theRouteAcceptsItsOwnRepetitionButOverwritesNothing(int length) {
        node.put("/kv/same", "a".repeat(length), ADMIN);
        node.put("/kv/changed", "a".repeat(length), ADMIN);
        node.put("/kv/gone", "a", ADMIN);
        node.send("LOCK", "/kv/held?lease&ttl=1h", "holder", ADMIN);
        String backup = node.get("/cluster/export", ADMIN).body();
        assertThat(node.send("POST", "/cluster/import", backup, ADMIN).statusCode()).isEqualTo(200);
        node.put("/kv/changed", "b".repeat(length), ADMIN);
        node.send("DELETE", "/kv/gone", "", ADMIN);

        HttpResponse<String> refused = node.send("POST", "/cluster/import", backup, ADMIN);

        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("/problems/keys-exist", "1 key exists", "such as changed;");
        assertThat(value("changed").charAt(0) + value("gone")).isEqualTo("ba");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, LARGE})
    void aHistoryKeepsTheValueThatARestoreReplaces(int length) {
        node.put("/cluster/policies", "policies: [{prefix: tofu/, history: {prefix: old/, keep: 1d}}]", ADMIN);
        node.put("/kv/tofu/a", "a".repeat(length), ADMIN);
        String file = backUp();
        node.put("/kv/tofu/a", "b".repeat(length), ADMIN);

        run(node, "restore", file, "--yes").succeeded();

        assertThat(value("tofu/a").charAt(0)).isEqualTo('a');
        assertThat(run(node, "list", "old/").succeeded().lines().map(this::value)
                .map(copy -> copy.substring(0, 1) + copy.length()))
                .containsExactlyInAnyOrder("a" + length, "b" + length);
    }

    @ParameterizedTest
    @ValueSource(strings = {"revocations", "policies"})
    void theRouteRefusesABackupWhoseProtectionTheClusterLacks(String lacking) {
        String quota = "policies: [{prefix: once/, write-once: true, quota: %dMB}]";
        if (lacking.equals("policies")) {
            assertThat(node.put("/cluster/policies", quota.formatted(1), ADMIN).statusCode()).isEqualTo(200);
        } else {
            run(node, "token", "revoke", "0".repeat(64)).succeeded();
        }
        node.put("/kv/a", "a", ADMIN);
        String backup = node.get("/cluster/export", ADMIN).body();
        if (lacking.equals("policies")) {
            assertThat(node.put("/cluster/policies", quota.formatted(2), ADMIN).statusCode()).isEqualTo(200);
        }
        assertThat(node.send("POST", "/cluster/import", backup, ADMIN).statusCode()).isEqualTo(200);

        try (RunningGateway fresh = start()) {
            HttpResponse<String> refused = fresh.send("POST", "/cluster/import", backup, ADMIN);
            assertThat(refused.statusCode()).isEqualTo(409);
            assertThat(refused.body()).contains("backup has " + lacking, "kadmos restore", "?keysOnly");
            assertThat(fresh.get("/kv/a", ADMIN).statusCode()).isEqualTo(404);

            assertThat(fresh.send("POST", "/cluster/import?keysOnly", backup, ADMIN).body()).contains("\"imported\":1");
        }
    }

    @Test
    void aRepeatedRestoreAddsNothingToAHistory() {
        node.put("/cluster/policies", "policies: [{prefix: tofu/, history: {prefix: old/, keep: 1d}}]", ADMIN);
        node.put("/kv/tofu/a", "a", ADMIN);
        run(node, "restore", backUp(), "--yes").succeeded();
        assertThat(run(node, "list", "old/").succeeded()).isEmpty();
    }

    @Test
    void theRouteReportsAKeyThatWouldExpireUnlikeItsBackup() {
        node.put("/kv/a", "same", ADMIN);
        String backup = node.get("/cluster/export", ADMIN).body();
        node.put("/kv/a?ttl=1h", "same", ADMIN);
        assertThat(node.send("POST", "/cluster/import", backup, ADMIN).statusCode()).isEqualTo(409);
    }

    @Test
    void aPlainRestoreBringsThePoliciesAndRevokesItsOwnTokenLast() throws IOException {
        node.put("/cluster/policies", "policies: [{prefix: once/, write-once: true}]", ADMIN);
        node.put("/kv/once/a", "1", ADMIN);
        String second = "Authorization: Bearer "
                + run(node, "token", "add", "second", "--allow=admin").succeeded().strip();
        node.send("DELETE", "/cluster/tokens/reader", "", second);
        node.send("DELETE", "/cluster/tokens/admin", "", second);
        String file = write(node.get("/cluster/export", second).body());

        try (RunningGateway fresh = start()) {
            String other = "Authorization: Bearer "
                    + run(fresh, "token", "add", "other", "--allow=read,write", "--all-keys").succeeded().strip();
            Invocation restore = run(fresh, "restore", file);

            assertThat(restore.succeeded()).startsWith("Restored 1 key");
            assertThat(restore.err()).contains("Restored the policies", "that token is now revoked");
            assertThat(Stream.of(READER, ADMIN, second, other).map(token -> fresh.put("/kv/once/a", "2", token)))
                    .map(HttpResponse::statusCode).containsExactly(401, 401, 401, 409);
        }
    }

    @Test
    void aRefusedRestoreLeavesTheFencingTokens() throws IOException {
        node.put("/kv/a", "x".repeat(2_000), ADMIN);
        node.put("/kv/b", "x", ADMIN);
        String file = write(node.get("/cluster/export", ADMIN).body().replaceFirst("\"clusterId\":\"\\w+",
                "\"clusterId\":\"" + "1".repeat(40)));
        try (RunningGateway small = start("--kadmos.limits.max-value-bytes=1KB")) {
            small.put("/kv/b", "y", ADMIN);
            assertThat(run(small, "restore", file, "--yes").err()).contains("nothing was written");
            assertThat(Invocation.typing("n\n", environment(small), "restore", file, "--key=b").err())
                    .contains("cancelled");
            assertThat(fence(small, "before")).isLessThan(1L << 62);

            run(small, "restore", file, "--key=b", "--yes").succeeded();
            assertThat(fence(small, "after")).isGreaterThan(1L << 62);
        }
    }

    @Test
    void keyRestoresExactlyTheNamedKeysWithoutAWarning() {
        run(node, "token", "add", "stored", "--prefix=data/").succeeded();
        List<String> keys = List.of("data/limit", "data/limit-max", "data/other");
        keys.forEach(key -> node.put("/kv/" + key, "old", ADMIN));
        String file = backUp();
        keys.forEach(key -> node.put("/kv/" + key, "new", ADMIN));
        assertThat(run(node, "restore", file, "--yes", "--key=data/limit", "--key=typo").exitCode())
                .isEqualTo(Failure.NOT_FOUND);
        assertThat(keys).map(this::value).containsOnly("new");

        Invocation restore = run(node, "restore", file, "--yes", "--key=data/limit", "--key=data/other");

        assertThat(restore.err()).doesNotContain("--tokens");
        assertThat(keys).map(this::value).containsExactly("old", "new", "old");
    }

    @Test
    void aTokenThatMayNotListKeysNeedsConsentToo() throws IOException {
        Map<String, String> rescue = new HashMap<>(environment(node));
        rescue.put("KADMOS_TOKEN", run(node, "token", "add", "rescue", "--allow=admin").succeeded().strip());
        node.put("/kv/app/a", "x", ADMIN);
        node.put("/kv/app/b", "x", ADMIN);
        node.put("/kv/other", "x", ADMIN);
        String file = write(node.get("/cluster/export?prefix=app/", ADMIN).body());
        node.send("DELETE", "/kv/app/a", "", ADMIN);

        Invocation refused = Invocation.of(rescue, "restore", file);
        assertThat(refused.exitCode()).isEqualTo(Failure.USAGE);
        assertThat(refused.err()).contains("such as app/b;");
        assertThat(node.get("/kv/app/a", ADMIN).statusCode()).isEqualTo(404);

        node.send("DELETE", "/kv/app/b", "", ADMIN);
        assertThat(Invocation.of(rescue, "restore", file).succeeded()).startsWith("Restored 2 keys");
    }

    @Test
    void thePreviewOfADeletionShowsEachFolder() {
        for (int i = 0; i < 12; i++) {
            node.put("/kv/tenants/4/" + i, "x", ADMIN);
        }
        node.put("/kv/tenants/42/a/b", "x", ADMIN);
        node.put("/kv/tenants/4x", "x", ADMIN);
        assertThat(List.of("tenants/4", "tenants/"))
                .allSatisfy(prefix -> assertThat(run(node, "delete", "--prefix=" + prefix, "--dry-run").err())
                        .contains("tenants/4/ (12 keys)", "tenants/42/ (1 key)", "tenants/4x"));
    }

    private RunningGateway start(String... options) {
        return RunningGateway.start(Stream.concat(Stream.of("--kadmos.http.auth.mode=token",
                "--kadmos.http.request-deadline=9s", "--kadmos.http.auth.tokens-file=" + tokens.path()),
                Stream.of(options)).toArray(String[]::new));
    }

    private static long fence(RunningGateway gateway, String key) {
        return Long.parseLong(gateway.send("LOCK", "/kv/" + key + "?lease", "holder", ADMIN).headers()
                .firstValue("Kadmos-Fence").orElseThrow());
    }

    private String value(String key) {
        return node.get("/kv/" + key, ADMIN).body();
    }

    private String backUp() {
        return run(node, "backup", directory.toString(), "--json").json().text("file");
    }

    private String write(String backup) throws IOException {
        return Files.writeString(directory.resolve("backup"), backup).toString();
    }

    private static Map<String, String> environment(RunningGateway gateway) {
        return Map.of("KADMOS_URL", "http://127.0.0.1:" + gateway.port("local.server.port"), "KADMOS_TOKEN",
                "the-token-of-admin");
    }

    private static Invocation run(RunningGateway gateway, String... arguments) {
        return Invocation.of(environment(gateway), arguments);
    }
}
