package io.kadmos.http.webdav;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.service.ClusterService;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.PolicyEnforcer;

/** Tests COPY and MOVE, and the folders under /dav/. */
final class WebDavIT {

    private static final String ALL = "Authorization: Bearer the-token-of-all";
    private static final String TEAM = "Authorization: Bearer the-token-of-team";

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"), "tokens:\n"
                + TokenFile.token("all", "", "read, write, delete, admin")
                + TokenFile.token("team", "teams/one/", "read, write"));
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: once/, write-once: true}, {prefix: to/once/, write-once: true},"
                        + " {prefix: quota/, quota: 10KB}, {prefix: three/, quota: 3MB}]");
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens,
                "--kadmos.policies.file=" + policies);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.bean(ClusterService.class).usage().prefixes().containsKey("quota/"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_500_000})
    void aMoveKeepsTheValueItsTypeAndItsExpiry(int length) {
        node.put("/kv/source?ttl=1h", "a".repeat(length), ALL, "Content-Type: a/b");
        assertThat(status("MOVE", "/kv/source", "Destination: /kv/x", "If-None-Match: *")).isEqualTo(412);
        assertThat(status("MOVE", "/kv/source", "Destination: /kv/%73ource")).isEqualTo(403);
        assertThat(status("MOVE", "/kv/source", "Destination: /cluster/drain")).isEqualTo(400);
        assertThat(status("MOVE", "/kv/source", "Destination: /kv/x", "Idempotency-Key: 1")).isEqualTo(400);
        assertThat(status("COPY", "/kv/source", "Destination: /kv/moved" + length)).isEqualTo(201);
        assertThat(status("MOVE", "/kv/source", "Destination: /kv/moved" + length, "Overwrite: F")).isEqualTo(412);
        assertThat(status("MOVE", "/kv/source", "Destination: https://proxy.invalid/p/kv/moved" + length,
                "X-Forwarded-Prefix: /p")).isEqualTo(204);
        HttpResponse<String> moved = node.get("/kv/moved" + length, ALL);
        assertThat(moved.body()).isEqualTo("a".repeat(length));
        assertThat(moved.headers().firstValue("Content-Type")).contains("a/b");
        assertThat(moved.headers().firstValue("Kadmos-Expires-At")).isPresent();
        assertThat(status("GET", "/kv/source")).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({"/kv/, '', ''", "/dav/, /x, /y"})
    void crossingMovesNeverLoseBothValues(String route, String inA, String inB) {
        int successes = 0;
        // Two moves in lockstep both fail, and they may stay in lockstep for many rounds.
        for (int round = 0; round < (successes == 0 ? 2_000 : 25); round++) {
            String folder = "cross" + inA.length() + "/" + round + "/";
            node.put("/kv/" + folder + "a" + inA, "a", ALL);
            node.put("/kv/" + folder + "b" + inB, "b", ALL);
            List<Integer> statuses = Stream.of("ab", "ba").gather(Gatherers.mapConcurrent(2, names -> status("MOVE",
                    route + folder + names.charAt(0), "Destination: " + route + folder + names.charAt(1)))).toList();
            assertThat(statuses).isSubsetOf(201, 204, 207, 404, 409, 412);
            long moves = statuses.stream().filter(status -> status == 201 || status == 204).count();
            successes += moves > 0 ? 1 : 0;
            assertThat(files(folder).stream().map(key -> node.get("/kv/" + key, ALL).body()))
                    .as("after %s", statuses).isNotEmpty().isSubsetOf("a", "b");
        }
        assertThat(successes).as("rounds in which a move succeeded").isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"back", "subfolder", "restore"})
    void noFileOfAnIncompleteMoveIsLost(String remedy) {
        String from = remedy + "/";
        String to = "quota/" + remedy + "/";
        status("MKCOL", "/dav/quota/");
        IntStream.range(0, 40).forEach(i -> node.put("/kv/" + from + "s/" + i, "a".repeat(300), ALL));
        assertThat(status("MOVE", "/dav/" + from, "Destination: /dav/" + to)).isEqualTo(207);
        assertThat(files(to)).hasSizeBetween(15, 25);
        put(remedy + "-other/a");
        assertThat(status("MOVE", "/dav/" + remedy + "-other/", "Destination: /dav/" + to)).isEqualTo(409);
        assertThat(status("MOVE", "/dav/" + remedy + "-other/", "Destination: /dav/" + from)).isEqualTo(409);
        assertThat(status("COPY", "/dav/quota/", "Destination: /dav/snapshot/")).isIn(201, 204);
        assertThat(node.get("/kv/snapshot/" + remedy + "/", ALL).headers().firstValue("Content-Type"))
                .contains("httpd/unix-directory");
        String marker = node.get("/kv/" + to, ALL).headers().firstValue("ETag").orElseThrow();
        assertThat(status("MOVE", "/dav/" + from, "Destination: /dav/" + to)).isEqualTo(507);
        assertThat(node.get("/kv/" + to, ALL).headers().firstValue("ETag"))
                .as("the files that have arrived are newer than the marker").contains(marker);
        assertThat(status("COPY", "/dav/" + to, "Destination: /dav/" + from)).isEqualTo(409);

        PolicyEnforcer enforcer = node.bean(PolicyEnforcer.class);
        Policies policies = enforcer.policies();
        enforcer.replace(Policies.NONE, 0);
        if (remedy.equals("restore")) {
            String backup = node.get("/cluster/export?prefix=" + to, ALL).body();
            assertThat(node.send("POST", "/cluster/import?existing=replace", backup, ALL).statusCode()).isEqualTo(200);
            node.send("POST", "/cluster/import?existing=replace", backup.lines().filter(line -> !line.contains("/s/"))
                    .map(line -> line.startsWith("{\"keys\"") ? "{\"keys\":1}" : line)
                    .collect(Collectors.joining("\n")), ALL);
        }
        assertThat(switch (remedy) {
            case "back" -> status("MOVE", "/dav/" + to, "Destination: /dav/" + from);
            case "subfolder" -> status("MOVE", "/dav/" + from + "s/", "Destination: /dav/" + to + "s/");
            default -> status("MOVE", "/dav/" + from, "Destination: /dav/" + to);
        }).isEqualTo(204);
        assertThat(files(remedy.equals("back") ? from : to)).hasSize(40);
        status("DELETE", "/dav/quota/");
        enforcer.replace(policies, 0);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.bean(ClusterService.class).usage().prefixes().containsKey("quota/"));
    }

    @Test
    void aFolderIsRenamedInANearlyFullQuotaAndOtherwiseGetsAnErrorIfNothingMoves() {
        node.put("/kv/three/a/file", "a".repeat(2_000_000), ALL);
        assertThat(status("MOVE", "/dav/three/a", "Destination: /dav/three/renamed", "Overwrite: F")).isEqualTo(201);
        assertThat(files("three/")).containsExactly("three/renamed/file");
        node.put("/kv/outside/s/file", "a".repeat(2_000_000), ALL);
        status("MKCOL", "/dav/outside/t");
        assertThat(status("MOVE", "/dav/outside", "Destination: /dav/three/b", "Overwrite: F")).isEqualTo(507);
        assertThat(status("PROPFIND", "/dav/three/b", "Depth: 0")).isEqualTo(404);
        assertThat(status("PROPFIND", "/dav/outside/t", "Depth: 0")).isEqualTo(207);
    }

    @Test
    void aMoveObeysThePermissionsAndPoliciesOfBothKeys() {
        put("teams/one/a", "teams/two/a", "once/a");
        assertThat(Stream.of("COPY /kv/teams/two/a /kv/teams/one/b", "COPY /kv/teams/one/a /kv/teams/two/b",
                "MOVE /kv/teams/one/a /kv/teams/one/b", "COPY /dav/teams/ /dav/copy/", "DELETE /dav/teams/one/ -")
                .map(line -> line.split(" ", -1))
                .map(each -> node.send(each[0], each[1], "", TEAM, "Destination: " + each[2]).statusCode()))
                .containsOnly(403);
        assertThat(status("MOVE", "/kv/teams/one/a", "Destination: /kv/once/a")).isEqualTo(409);
        assertThat(files("teams/")).containsExactly("teams/one/a", "teams/two/a");
    }

    @Test
    void repeatingAFailedFolderMoveCompletesItAndOnlyThenRemovesOldKeys() {
        put("from/a", "from/once/b", "from/z", "to/old");
        node.put("/kv/to/once/b", "other", ALL);
        HttpResponse<String> partial = node.send("MOVE", "/dav/from/", "", ALL, "Destination: /dav/to/");
        assertThat(partial.statusCode()).isEqualTo(207);
        assertThat(partial.body()).contains("/dav/from/once/b<", "409");
        assertThat(status("MOVE", "/dav/from/", "Destination: /dav/to/", "User-Agent: rclone/v1")).isEqualTo(409);
        assertThat(files("to/")).contains("to/old");
        status("DELETE", "/kv/to/once/b");
        assertThat(status("COPY", "/dav/from/", "Destination: /dav/to/")).isEqualTo(409);
        assertThat(status("MOVE", "/dav/from/", "Destination: /dav/to/")).isEqualTo(204);
        assertThat(status("MOVE", "/dav/from/", "Destination: /dav/to/")).isEqualTo(404);
        assertThat(files("to/")).containsExactly("to/a", "to/once/b", "to/z");
    }

    @Test
    void aCopyRemovesNeitherWriteOnceKeysNorAFolderThatAFileWasMeantFor() {
        put("new/b", "once/v1/a", "inbox/a");
        assertThat(status("COPY", "/dav/new/", "Destination: /dav/once/v1/")).isEqualTo(207);
        assertThat(status("COPY", "/dav/new/", "Destination: /dav/once/v1/a")).isEqualTo(409);
        assertThat(status("COPY", "/dav/new/b", "Destination: /dav/inbox/")).isEqualTo(409);
        assertThat(files("once/v1/")).contains("once/v1/a");
        assertThat(files("inbox")).containsExactly("inbox/a");
    }

    @Test
    void onlyDavDeletesAWholeFolderAndNeverTheRoot() {
        put("tree/a/b", "tree2");
        assertThat(status("DELETE", "/dav/")).isEqualTo(403);
        assertThat(status("MOVE", "/dav/tree", "Destination: /dav/tree/a/c")).isEqualTo(403);
        assertThat(status("MOVE", "/dav/tree/a/b", "Destination: /dav/tree")).isEqualTo(403);
        assertThat(status("DELETE", "/kv/tree/")).isEqualTo(204);
        assertThat(status("DELETE", "/kv/tree/", "User-Agent: rclone/v1")).isEqualTo(409);
        assertThat(files("tree")).hasSize(2);
        assertThat(status("DELETE", "/dav/tree")).isEqualTo(204);
        assertThat(files("tree")).containsExactly("tree2");
    }

    @Test
    void theFileTimeSurvivesAMoveAndARestoreButNotAnUpdate() {
        node.put("/dav/dated", "1", ALL, "X-OC-Mtime: 86400", "Content-Type: a/b");
        status("MOVE", "/dav/dated", "Destination: /dav/dated2");
        String backup = node.get("/cluster/export?prefix=dated", ALL).body();
        status("POST", "/kv/dated2?add=1");
        assertThat(node.send("PROPFIND", "/dav/dated2", "", ALL).body()).doesNotContain("Jan 1970");
        node.send("POST", "/cluster/import?existing=replace", backup, ALL);
        assertThat(node.send("PROPFIND", "/dav/dated2", "", ALL).body()).contains("02 Jan 1970", ">a/b<");
        assertThat(status("GET", "/kv/dated2", "If-Modified-Since: Sun, 06 Nov 1994 08:49:37 GMT")).isEqualTo(200);
    }

    @Test
    void locksPropertiesAndForeignPagesAreRefused() {
        put("page");
        assertThat(status("LOCK", "/dav/page")).isEqualTo(405);
        assertThat(node.send("PROPPATCH", "/dav/page",
                "<propertyupdate xmlns='DAV:'><set><prop><c xmlns='x'>1</c></prop></set></propertyupdate>", ALL).body())
                .contains("<c xmlns=\"x\"", "403 Forbidden");
        assertThat(node.get("/dav/page").statusCode()).isEqualTo(401);
        assertThat(status("DELETE", "/dav/page", "Origin: https://other.example")).isEqualTo(403);
        assertThat(node.get("/dav/page", ALL).headers().firstValue("Content-Security-Policy").orElseThrow())
                .startsWith("sandbox");
    }

    private static void put(String... keys) {
        Stream.of(keys).forEach(key -> assertThat(node.put("/kv/" + key, "value", ALL).statusCode()).isEqualTo(201));
    }

    private static List<String> files(String prefix) {
        return JsonMapper.shared().readTree(node.get("/kv/?prefix=" + prefix, ALL).body()).path("keys").valueStream()
                .map(entry -> entry.path("key").asString()).filter(key -> !key.endsWith("/")).toList();
    }

    private static int status(String method, String path, String... headers) {
        return node.send(method, path, "", Stream.concat(Stream.of(ALL), Stream.of(headers)).toArray(String[]::new))
                .statusCode();
    }
}
