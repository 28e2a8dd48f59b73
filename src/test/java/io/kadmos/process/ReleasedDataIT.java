package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import io.kadmos.cli.Invocation;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.ReleasedFiles;
import io.kadmos.testing.ShiftedClock;

/**
 * Tests that the data directory and the backup written by each release open without loss. The release was killed, and
 * its backup has exactly the keys that it would serve from the data directory. See developing.md for how to add a
 * release.
 */
@Tag("long")
final class ReleasedDataIT {

    private static final Path RELEASES = Path.of("src/test/resources/releases");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String POLICIES = "policies.yaml";
    private static final String RESULT = "transaction-result.json";
    /** An import removes this mark. */
    private static final Pattern LEASE = Pattern.compile(";kadmos-lease=(\\w+)");
    private static final List<String> SETTINGS = List.of("--kadmos.peer.bind-host=127.0.0.1",
            "--kadmos.cluster.secret=" + ProcessCluster.SECRET, "--kadmos.http.request-deadline=20s");

    private final JsonMapper json = new JsonMapper();

    @TempDir
    private Path directory;

    static List<Path> releases() throws IOException {
        return ReleasedFiles.oldestFirst(RELEASES);
    }

    static List<Path> releasesBeforeValueFiles() {
        return Stream.of("0.1.0", "0.2.0", "0.3.0").map(RELEASES::resolve).toList();
    }

    static List<Path> releasesWithTransactions() throws IOException {
        return releases().stream().filter(release -> Files.exists(release.resolve(RESULT))).toList();
    }

    static List<Path> releasesWithStoredAccess() throws IOException {
        return releases().stream().dropWhile(release -> !release.endsWith("0.7.0")).toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theDataDirectoryOpensWhole(Path release) throws Exception {
        ProcessNode node = node("alice", release);
        unzip(release.resolve("data.zip"), node.data());
        String disk = Files.readAllLines(node.data().resolve("identity")).get(4);
        Map<String, ObjectNode> expected = entries(backup(release));
        try (AutoCloseable _ = node::kill) {
            node.start();
            node.awaitReady();
            assertThat(export(node)).hasSizeGreaterThan(5).isEqualTo(expected);
            assertThat(node.get("deleted").statusCode()).isEqualTo(404);

            assertThat(node.send(node.request("/kv/retried").header("Idempotency-Key", "once")
                    .PUT(BodyPublishers.ofString("first")))).isEqualTo(201);
            assertThat(node.get("retried").body()).as("after a retry of an earlier write").isEqualTo("second");
            assertThat(listing(node)).containsExactlyInAnyOrderElementsOf(expected.keySet());
            verifyEachKind(release, node);
            if (releasesWithTransactions().contains(release)) {
                node.awaitMetric("kadmos_transaction_aborts_total\\S* [1-9]"); // the one that was open
                new ReleasedValues(node).verifyLease(lease(expected));
            }
            if (expected.containsKey("keyed-counter")) { // since 0.6.0
                new ReleasedValues(node).verifyIdempotencyRecords();
            }
            verifyNeedsNoOptIn(node);
            assertThat(node.data().resolve("identity")).content().contains("\nformat=5\n", disk);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theBackupImportsWhole(Path release) throws Exception {
        ProcessNode node = node("bob", release);
        String backup = backup(release);
        try (AutoCloseable _ = node::kill) {
            node.start();
            node.awaitReady();
            assertThat(node.post("/cluster/import?keysOnly", backup).statusCode()).isEqualTo(200);
            assertThat(node.data().resolve("identity")).content().as("of a new cluster").contains("\nformat=5\n");
            Map<String, ObjectNode> imported = export(node);
            Map<String, ObjectNode> expected = entries(backup);
            assertThat(imported).containsOnlyKeys(expected.keySet());
            expected.forEach((key, entry) -> {
                ObjectNode found = Objects.requireNonNull(imported.get(key));
                assertThat(Duration.between(expiry(entry), expiry(found)).abs().toMinutes()).isZero();
                entry.put("contentType", LEASE.matcher(entry.get("contentType").asString()).replaceFirst(""));
                assertThat(found.remove(List.of("etag", "expiresAt")))
                        .isEqualTo(entry.remove(List.of("etag", "expiresAt")));
            });
            verifyEachKind(release, node);
            if (releasesWithTransactions().contains(release)) {
                new ReleasedValues(node).verifyRestoredLease(lease(entries(backup)));
            }
        }
    }

    /** A stored result expires after minutes, so the node's clock is set back to the time of the backup. */
    @ParameterizedTest
    @MethodSource("releasesWithTransactions")
    void aRetryGetsTheStoredResultOfItsTransaction(Path release) throws Exception {
        unzip(release.resolve("data.zip"), directory.resolve("data"));
        Instant then = Instant.parse(json.readTree(backup(release).lines().findFirst().orElseThrow()).get("startedAt")
                .asString());
        try (RunningGateway node = RunningGateway.startWith(ShiftedClock.startingAt(then), onDisk())) {
            HttpResponse<String> retry = node.send("POST", "/txn", """
                    {"if":[{"key":"txn/a","ifNoneMatch":"*"}],"else":[{"get":"txn/a"},{"get":"txn/b"},
                      {"put":"txn/a","text":"three"},{"get":"txn/a"},{"delete":"txn/c"},{"get":"txn/c"}]}""",
                    "Idempotency-Key: once");

            assertThat(retry.statusCode()).isEqualTo(412);
            assertThat(retry.headers().firstValue("Idempotent-Replayed")).hasValue("true");
            assertThat(json.readTree(retry.body())).isEqualTo(json.readTree(release.resolve(RESULT)));
            assertThat(json.readTree(node.send("POST", "/txn", """
                    {"if":[{"key":"txn/a","ifNoneMatch":"*"}],"else":[{"get":"txn/b"},{"delete":"txn/c"},
                      {"get":"txn/a"},{"put":"txn/a","text":"three"},{"get":"txn/c"},{"get":"txn/a"}]}""",
                    "Idempotency-Key: once").body()).get("results"))
                    .map(result -> result.get("status").asInt() + result.path("text").asString(""))
                    .containsExactly("200two", "204", "200one", "204", "404", "200three");
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithStoredAccess")
    void theDataDirectoryAndTheBackupKeepTokensRevocationsAndPolicies(Path release) throws Exception {
        unzip(release.resolve("data.zip"), directory.resolve("data"));
        TokenFile tokens = TokenFile.create();
        String[] authentication = {"--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens.path()};
        try (RunningGateway opened = RunningGateway.start(onDisk(authentication));
                RunningGateway restored = RunningGateway.start(authentication)) {
            Invocation restore = Invocation.of(Map.of("KADMOS_TOKEN", "the-token-of-admin", "KADMOS_URL",
                    "http://127.0.0.1:" + restored.port("local.server.port")), "restore", "--tokens", "--policies",
                    release.resolve("backup.ndjson.gz").toString());
            assertThat(restore.exitCode()).as(restore.err()).isZero();

            for (RunningGateway node : List.of(opened, restored)) {
                String stored = "Authorization: Bearer the-token-of-stored";
                assertThat(node.get("/kv/greeting", stored).body()).isEqualTo("hello");
                assertThat(node.get("/kv/replaced", stored).statusCode()).isEqualTo(403);
                assertThat(node.get("/kv/readers/a", TokenFile.READER).statusCode()).isEqualTo(401);
                assertThat(node.put("/kv/releases/1.0", "changed", TokenFile.ADMIN).statusCode()).isEqualTo(409);
            }
        } finally {
            tokens.delete();
        }
    }

    /** The upgrade after a stop of all nodes. One of them has missed the last writes. */
    @Test
    void theDirectoriesOfThreeNodesOpenWhole() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, ReleasedCluster.NAMES,
                ProcessCluster.LONG_DEADLINE)) {
            ReleasedCluster.unpack(cluster);
            for (ProcessNode node : cluster.nodes()) {
                node.start();
            }
            for (ProcessNode node : cluster.nodes()) {
                node.awaitReady();
            }
            Map<String, ObjectNode> expected = entries(backup(ReleasedCluster.FIXTURE));
            for (ProcessNode node : cluster.nodes()) {
                await().atMost(TIMEOUT).untilAsserted(
                        () -> assertThat(export(node)).hasSizeGreaterThan(100).isEqualTo(expected));
            }
            verifyNeedsNoOptIn(cluster.nodes().getFirst());
        }
    }

    private static void verifyNeedsNoOptIn(ProcessNode node) {
        String large = "v".repeat(1_500_000);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(node.put("new/large", large)).isIn(201, 204);
            assertThat(node.get("new/large").body().equals(large)).isTrue();
            assertThat(node.post("/txn", """
                    {"then":[{"put":"new/a","text":"1"},{"put":"new/b","text":"1"}]}""").statusCode()).isEqualTo(200);
            assertThat(node.send(node.request("/cluster/policies?replaceFiles&prune")
                    .PUT(BodyPublishers.ofString("policies: [{prefix: new/once/, write-once: true}]")))).isEqualTo(200);
        });
        assertThat(node.data().resolve("db/values")).isNotEmptyDirectory();
    }

    /** The settings with which a node in this process opens the unpacked data directory. */
    private String[] onDisk(String... more) {
        return Stream.of(SETTINGS, List.of(more), List.of("--kadmos.storage.engine=rocksdb", "--kadmos.node.name=alice",
                "--kadmos.node.data-dir=" + directory.resolve("data"), "--kadmos.storage.high-watermark=100%"))
                .flatMap(List::stream).toArray(String[]::new);
    }

    /** A node with the policies under which the release wrote its data. */
    private ProcessNode node(String name, Path release) {
        List<String> settings = new ArrayList<>(SETTINGS);
        if (Files.exists(release.resolve(POLICIES))) {
            settings.add("--kadmos.policies.file=" + release.resolve(POLICIES));
        }
        return new ProcessNode(directory.resolve(name), FreePorts.draw(), settings);
    }

    private static void verifyEachKind(Path release, ProcessNode node) throws Exception {
        if (!releasesBeforeValueFiles().contains(release)) {
            new ReleasedValues(node).verify();
        }
        if (releasesWithTransactions().contains(release)) {
            new ReleasedValues(node).verifyUnfinishedTransactions();
        }
    }

    private static String lease(Map<String, ObjectNode> entries) {
        return LEASE.matcher(Objects.requireNonNull(entries.get("lock/leased")).get("contentType").asString())
                .results().findFirst().orElseThrow().group(1);
    }

    /** A 0.1.0 directory has no key index, and listings are rejected until the node has built one. */
    private List<String> listing(ProcessNode node) throws Exception {
        HttpResponse<String> page = node.get("?limit=1000");
        for (int attempt = 0; page.statusCode() == 503 && attempt < 600; attempt++) {
            Thread.sleep(100);
            page = node.get("?limit=1000");
        }
        return json.readTree(page.body()).get("keys").valueStream().map(key -> key.get("key").asString()).toList();
    }

    private Map<String, ObjectNode> export(ProcessNode node) throws Exception {
        return entries(node.send(node.request("/cluster/export?includeCaches"), BodyHandlers.ofString()).body());
    }

    private static String backup(Path release) throws IOException {
        Path plain = release.resolve("backup.ndjson");
        try (InputStream in = Files.exists(plain)
                ? Files.newInputStream(plain)
                : new GZIPInputStream(Files.newInputStream(release.resolve("backup.ndjson.gz")))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The line of each key. That of a large value also gets the hashes of its chunks. */
    private Map<String, ObjectNode> entries(String backup) {
        List<ObjectNode> keys = new ArrayList<>();
        backup.lines().map(line -> (ObjectNode) json.readTree(line)).forEach(line -> {
            if (line.has("key")) {
                keys.add(line);
            } else if (line.has("chunk")) {
                keys.getLast().withArray("chunks").add(line.get("chunk").asString().hashCode());
            }
        });
        return keys.stream().filter(line -> expiry(line).isAfter(Instant.now()))
                .collect(Collectors.toMap(line -> line.get("key").asString(), line -> line));
    }

    private static Instant expiry(ObjectNode entry) {
        return Instant.parse(entry.path("expiresAt").asString("9999-01-01T00:00:00Z"));
    }

    static void unzip(Path archive, Path target) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(archive)) {
            FileSystemUtils.copyRecursively(zip.getPath("/"), target);
        }
    }
}
