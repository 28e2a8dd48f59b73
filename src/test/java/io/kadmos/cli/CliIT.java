package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.cli.access.SecretStore;
import io.kadmos.cli.backup.BackupPart;
import io.kadmos.cli.backup.BackupScan;
import io.kadmos.cli.backup.Selection;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Exchanges;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.client.internal.Tls;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TestAuthority;
import io.kadmos.http.TokenFile;

/** Runs the commands against one node with tokens. */
@Tag("long")
final class CliIT {

    private static TokenFile tokens;
    private static RunningGateway gateway;
    private static String url;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        gateway = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.request-deadline=9s",
                "--kadmos.http.auth.tokens-file=" + tokens.path());
        url = "http://127.0.0.1:" + gateway.port("local.server.port");
    }

    @AfterAll
    static void stop() {
        gateway.close();
        tokens.delete();
    }

    @ParameterizedTest
    @ValueSource(strings = {"k/a b+c", "k/100%?x=1#y&z", "k/grüße/😀", "k//a/", "@k", "k;v\\w", "k/${user.home}"})
    void anyKeyIsEncoded(String key) {
        run("put", key, "@" + key).succeeded();
        assertThat(run("get", key).succeeded()).isEqualTo("@" + key);
        assertThat(run("list", key).succeeded()).isEqualTo(key + "\n");
        run("delete", key).succeeded();
        assertThat(run("get", key).exitCode()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 1 << 20, 3_000_001})
    void bytesPassUnchanged(int length) {
        byte[] value = random(length);
        Invocation.of(admin(), value, false, "put", "bytes").succeeded();
        assertThat(Arrays.equals(run("get", "bytes").bytes(), value)).isTrue();
        assertThat(Arrays.equals(Base64.getDecoder().decode(run("get", "bytes", "--json").json().text("value")), value))
                .isTrue();
        assertThat(Invocation.of(admin(), value, false, "put", "bytes", "--if-absent").exitCode()).isEqualTo(4);
    }

    @Test
    void conditionsAndTtlsApply() {
        Json first = run("put", "cas", "1", "--ttl", "1h", "--json").json();
        assertThat(first.has("expiresAt")).isTrue();
        run("put", "cas", "2", "--if-match", first.text("etag")).succeeded();
        assertThat(run("put", "cas", "3", "--if-match", first.text("etag")).exitCode()).isEqualTo(4);
        assertThat(run("delete", "cas", "--if-match", first.text("etag")).exitCode()).isEqualTo(4);
        assertThat(run("put", "cas", "3", "--if-absent").err()).contains("the key exists").doesNotContain("ETag");
        assertThat(run("put", "cas", "4", "--ttl", "soon").err()).contains("ttl");
        assertThat(run("get", "cas").succeeded()).isEqualTo("2");
    }

    @Test
    void aCreatedBackupTokenMayOnlyExport() throws IOException {
        Invocation created = run("token", "create", "nightly", "--allow", "backup");
        tokens.write(created.succeeded());
        String token = created.err().lines().findFirst().orElseThrow().replaceFirst(".* ", "");
        Path file = Files.writeString(directory.resolve("token"), token + "\r\n", StandardCharsets.UTF_16);
        Map<String, String> node = Map.of("KADMOS_URL", url);
        String backup = directory.resolve("backup").toString();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> Invocation.of(node, "backup", backup, "--token-file", file.toString()).exitCode() == 0);
        for (String command : List.of("status", "get k", "put k v", "restore " + backup, "drain --yes")) {
            assertThat(Invocation.of(Map.of("KADMOS_URL", url, "KADMOS_TOKEN", token), command.split(" ")).err())
                    .containsPattern("admin permission|missing permission: (read|write)");
        }
        assertThat(Invocation.of(node, "status").err()).contains("KADMOS_TOKEN");
    }

    @Test
    void aPrefixIsBackedUpAndRestored() {
        byte[] large = random(2_500_000);
        Invocation.of(admin(), large, false, "put", "p/a/large").succeeded();
        Invocation.of(admin(), large, false, "put", "p/b/large").succeeded();
        run("put", "outside", "1").succeeded();
        String file = directory.resolve("p.gz").toString();
        Invocation backup = Invocation.of(admin(), new byte[0], true, "backup", file, "--prefix", "p/", "--json");
        assertThat(backup.json().number("keys")).isEqualTo(2);
        assertThat(backup.err()).containsPattern("\\[#* *] +\\d+% \\d keys");
        run("delete", "p/a/large").succeeded();
        run("delete", "p/b/large").succeeded();
        Invocation restore = run("restore", file, "--prefix", "p/a/");
        assertThat(restore.succeeded()).startsWith("Restored 1 key");
        assertThat(restore.err()).startsWith("The backup is consistent").hasLineCount(1);
        assertThat(run("list", "p/").succeeded()).isEqualTo("p/a/large\n");
        assertThat(run("restore", file, "--keep-existing").succeeded()).startsWith("Restored 1 key; skipped 1");
        assertThat(Arrays.equals(run("get", "p/b/large").bytes(), large)).isTrue();
        assertThat(run("restore", file, "--prefix", "typo/").err()).contains("no key that starts with \"typo/\"");
        assertThat(run("backup", file + "2", "--prefix", "typo/").err()).contains("no key that starts with \"typo/\"");
    }

    /** One large value spans the end of the first part, and another needs the version line in the second part. */
    @Test
    void aBackupIsRestoredInParts() throws IOException {
        byte[] chunk = random(1 << 20);
        String chunkLine = "{\"chunk\":\"" + Base64.getEncoder().encodeToString(chunk) + "\"}\n";
        String large = "{\"key\":\"parts/%s\",\"contentType\":\"a/b\",\"length\":" + 2 * chunk.length + "}\n"
                + chunkLine.repeat(2);
        int others = BackupPart.LINES - 4;
        Path file = Files.writeString(directory.resolve("parts.ndjson"),
                "{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"\",\"startedAt\":\"2026-01-01T00:00:00Z\"}\n"
                        + "{\"key\":\"other\",\"contentType\":\"a/b\",\"value\":\"\"}\n".repeat(others)
                        + "{\"kadmos\":2}\n" + large.formatted("first") + large.formatted("second")
                        + "{\"keys\":" + (others + 2) + "}\n");
        try (InputStream in = Files.newInputStream(file)) {
            assertThat(new BackupPart(new BackupScan(in), new Selection("parts/", Set.of())))
                    .asString(StandardCharsets.UTF_8)
                    .contains("parts/first").endsWith("{\"keys\":1}\n");
        }
        assertThat(run("restore", file.toString(), "--prefix", "parts/").succeeded()).startsWith("Restored 2 keys");
        assertThat(run("get", "parts/first").bytes()).hasSize(2 * chunk.length);
        assertThat(run("get", "parts/second").bytes()).hasSize(2 * chunk.length);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut.ndjson", "cut.gz"})
    void anIncompleteBackupWritesNothing(String name) throws IOException {
        run("put", "cut/a", "1").succeeded();
        Path file = directory.resolve(name);
        run("backup", file.toString(), "--prefix", "cut/").succeeded();
        run("delete", "cut/a").succeeded();
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 11));
        assertThat(run("restore", file.toString()).err()).contains("incomplete", "nothing was written");
        assertThat(run("get", "cut/a").exitCode()).isEqualTo(3);
    }

    @Test
    void aBackupSavedByAnEditorIsRestored() throws IOException {
        run("put", "edited/a", "1").succeeded();
        Path file = directory.resolve("edited.ndjson");
        run("backup", file.toString(), "--prefix", "edited/").succeeded();
        Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n\r\n"), StandardCharsets.UTF_16LE);
        assertThat(run("restore", file.toString(), "--yes").succeeded()).startsWith("Restored 1 key");
    }

    @Test
    void keepDeletesOnlyOlderBackupsOfTheSameSeries() throws IOException {
        String[] backup = {"backup", directory.toString(), "--keep", "2", "--prefix", "none/", "--json"};
        Path oldest = Path.of(run(backup).json().text("file"));
        Path copy = Files.copy(oldest, directory.resolve("before-upgrade.ndjson.gz"));
        Path foreign = Files.writeString(Path.of(oldest.toString().replaceFirst("-\\d{8}T", "-20010101T")),
                "{\"kadmos\":1,\"clusterId\":\"another\"}\n{\"keys\":0}\n");
        Path other = Path.of(run("backup", directory.toString(), "--prefix", "other/", "--json").json().text("file"));
        Path second = Path.of(run(backup).json().text("file"));
        assertThat(Invocation.of(Map.of("KADMOS_URL", url), backup).exitCode()).isEqualTo(1);
        Path third = Path.of(run(backup).json().text("file"));
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactlyInAnyOrder(copy, foreign, other, second, third);
        }
    }

    @Test
    void aRestoreAsksOnlyAPersonAndOverwritesNothingWithoutConsent() {
        String file = directory.resolve("asked.ndjson").toString();
        run("put", "asked/key", "old").succeeded();
        run("backup", file).succeeded();
        run("put", "asked/key", "new").succeeded();
        String[] restore = {"restore", file, "--prefix=asked/"};

        Invocation declined = Invocation.typing("n\n", admin(), restore);
        assertThat(declined.err()).contains("such as asked/key", "--keep-existing",
                "Overwrite existing keys under asked/?", "cancelled");
        assertThat(declined.exitCode()).isEqualTo(1);
        Invocation.typing("", admin(), "restore", file, "--prefix=asked/", "--keep-existing").succeeded();
        assertThat(run("get", "asked/key").succeeded()).isEqualTo("new");
        Invocation.typing("y\n", admin(), restore).succeeded();
        assertThat(run("get", "asked/key").succeeded()).isEqualTo("old");

        Invocation.typing("", admin(), "restore", file, "--prefix=asked/", "--yes").succeeded();
        run("put", "asked/key", "new").succeeded();
        Map<String, String> job = new HashMap<>(admin());
        job.put("CI", "true");
        for (Invocation script : List.of(run(restore), Invocation.of(admin(), new byte[0], true, restore),
                Invocation.typing("y\n", job, restore))) {
            assertThat(script.exitCode()).isEqualTo(2);
            assertThat(script.err()).contains("nothing was changed", "asked/key", "--yes", "--keep-existing");
        }
        assertThat(run("get", "asked/key").succeeded()).isEqualTo("new");
        run("delete", "asked/key").succeeded();
        Invocation.typing("", admin(), restore).succeeded();
    }

    @Test
    void nothingIsDrainedWithoutConfirmationOrUnderAnotherName() {
        assertThat(Invocation.of(admin(), "n\n".getBytes(StandardCharsets.UTF_8), false, "drain").err())
                .contains("alone holds 4096 of 4096 slots", "the drain cannot finish", "cancelled");
        assertThat(run("drain").exitCode()).isEqualTo(2);
        assertThat(run("drain", "another", "--yes").exitCode()).isEqualTo(3);
        assertThat(run("status").succeeded()).contains("is healthy").containsPattern("alone +active +- +4096");
    }

    @Test
    void aSingleNodeCannotStopAndWaitingDoesNotHelp() {
        Invocation check = run("can-stop", "--wait", "100000");

        assertThat(check.exitCode()).isEqualTo(4);
        assertThat(check.err()).contains("4096 slots", "fewer than three replicas");
        assertThat(run("can-stop", "another").exitCode()).isEqualTo(3);
        assertThat(run("can-stop", "--wait=-1").exitCode()).isEqualTo(2);
        assertThat(run("can-stop", "--url", url + "," + url).exitCode()).isEqualTo(2);
    }

    @Test
    void aCaFileAndAClientCertificateAreUsed() throws Exception {
        TestAuthority authority = TestAuthority.create(directory);
        TestAuthority.Signed signed = authority.sign("both");
        String ca = Files.writeString(directory.resolve("ca.crt"), authority.pem()).toString();
        String cert = Files.writeString(directory.resolve("tls.crt"), signed.certificatePem()).toString();
        String key = Files.writeString(directory.resolve("tls.key"), signed.keyPem().replace("\n", "\r\n")).toString();
        try (RunningGateway secure = RunningGateway.start("--server.ssl.certificate=file:" + cert,
                "--server.ssl.certificate-private-key=file:" + key, "--server.ssl.trust-certificate=file:" + ca,
                "--server.ssl.client-auth=need")) {
            Map<String, String> node = Map.of("KADMOS_URL", "https://localhost:" + secure.port("local.server.port"));
            Invocation.of(node, "status", "--ca-file", ca, "--cert-file", cert, "--key-file", key).succeeded();
            assertThat(Invocation.of(node, "status").err()).contains("--ca-file");
            assertThat(Invocation.of(node, "status", "--ca-file", ca, "--retry-for=0").exitCode()).isEqualTo(1);
            assertThat(Invocation.of(node, "status", "--ca-file", key).err()).contains("must contain a certificate");
        }
    }

    @Test
    void aDashMeansStandardInputUnlessItFollowsTwoDashes() {
        Invocation.of(admin(), new byte[]{'x'}, false, "put", "dash", "-").succeeded();
        assertThat(run("get", "dash").succeeded()).isEqualTo("x");
        for (String value : List.of("-", "-hello", "-h", "--")) {
            Invocation.of(admin(), new byte[]{'x'}, false, "put", "--", "dash", value).succeeded();
            assertThat(run("get", "dash").succeeded()).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/kv", "/kv/", "/kv/kv/app"})
    void aUrlThatLeadsIntoTheKeysIsRefused(String path) {
        assertThat(run("put", "k", "v", "--url", url + path).err()).contains("must end before /kv");
        assertThat(run("delete", "k", "--url", url + path).exitCode()).isEqualTo(2);
        assertThat(run("list", "kv/").succeeded()).isEmpty();
    }

    static Stream<String> rejectedMembers() {
        return Stream.of("'expiresAt':'soon'", "'expiresAt':null", "'expiresAt':'9999-01-01T00:00:00Z'", "'key':''",
                "'key':5", "'key':'a/../b'", "'key':'a\\u0001'", "'key':'\\ud800'", "'key':'" + "k".repeat(513) + "'",
                "'contentType':'text'", "'contentType':'a/" + "b".repeat(126) + "'", "'contentEncoding':'a b'",
                "'value':5");
    }

    @ParameterizedTest
    @MethodSource("rejectedMembers")
    void aLineThatANodeRejectsIsFoundBeforeAnyWrite(String member) throws IOException {
        String line = entry("rejected/b", member);
        Path file = Files.writeString(directory.resolve("bad"),
                CliTest.HEADER + entry("rejected/a", "'etag':''") + line + "{\"keys\":2}\n");
        assertThat(run("restore", file.toString()).err()).contains("nothing was written");
        assertThat(run("list", "rejected/").succeeded()).isEmpty();
        Exchanges direct = new Exchanges(Tls.unused(), () -> Optional.of("the-token-of-admin"), ClientOptions.NAMES);
        byte[] alone = (CliTest.HEADER + line + "{\"keys\":1}\n").getBytes(StandardCharsets.UTF_8);
        try {
            assertThat(new Nodes(List.of(url), direct, Duration.ZERO, _ -> {})
                    .send(new Request("POST", "/cluster/import").body(Request.Body.of(alone)), Response::status))
                    .isEqualTo(400);
        } finally {
            direct.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'contentType':'a/b\\u001fgzip'", "'contentType':'a/b; c=\\'[d] e\\';'",
            "'contentEncoding':''", "'contentEncoding':'gzip, br'", "'key':'accepted/.../😀'", "'value':'YQ'"})
    void anUnusualLineThatANodeAcceptsIsRestored(String member) throws IOException {
        Path file = Files.writeString(directory.resolve("good"), CliTest.HEADER + entry("accepted/a", member)
                + entry("excluded", "'expiresAt':'soon'") + "{\"keys\":2}\n");
        assertThat(run("restore", file.toString(), "--prefix", "accepted/", "--yes").succeeded())
                .startsWith("Restored 1 key");
    }

    @Test
    void aValueAboveTheLimitOfTheClusterIsFoundBeforeAnyWrite() throws IOException {
        String start = CliTest.HEADER + entry("the-longest-key", "'etag':''");
        String large = "{\"kadmos\":2}\n{\"key\":\"big\",\"contentType\":\"a/b\",\"length\":1200000}\n"
                + ("{\"chunk\":\"" + "AAAA".repeat(200_000) + "\"}\n").repeat(2);
        try (RunningGateway small = RunningGateway.start("--kadmos.limits.max-value-bytes=1KB")) {
            Map<String, String> node = Map.of("KADMOS_URL", "http://127.0.0.1:" + small.port("local.server.port"));
            for (String lines : List.of(large, entry("big", "'value':'" + "AAAA".repeat(342) + "'"))) {
                Path file = Files.writeString(directory.resolve("big"), start + lines + "{\"keys\":2}\n");
                assertThat(Invocation.of(node, "restore", file.toString()).err()).contains("key big", "1024 bytes");
                assertThat(Invocation.of(node, "list").succeeded()).isEmpty();
            }
        }
    }

    /** A line of a backup in which one member, written with single quotes, is added or replaced. */
    private static String entry(String key, String member) {
        return Stream.of("'key':'" + key + "'", "'contentType':'a/b'", "'value':''")
                .filter(usual -> !member.startsWith(usual.substring(0, usual.indexOf(':'))))
                .collect(Collectors.joining(",", "{", "," + member + "}\n")).replace('\'', '"');
    }

    /** The socket reserves a port without listening on it. */
    @Test
    void anApiServerThatRefusesTheConnectionIsRetried() throws Exception {
        Files.writeString(directory.resolve("ca.crt"), TestAuthority.create(directory).pem());
        Files.writeString(directory.resolve("token"), "token");
        Files.writeString(directory.resolve("namespace"), "default");
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT",
                    Integer.toString(reserved.getLocalPort()));
            SecretStore store = new SecretStore(directory,
                    new Terminal(InputStream.nullInputStream(), err, err, pod, false));
            FutureTask<?> lookup = new FutureTask<>(() -> store.find("keyring"));
            Thread.startVirtualThread(lookup);
            await().atMost(Duration.ofSeconds(60)).until(() -> err.size() > 0 || lookup.isDone());
            lookup.cancel(true);
            assertThat(err.toString(StandardCharsets.UTF_8)).contains("cannot connect", "retrying");
        }
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        return bytes;
    }

    private static Map<String, String> admin() {
        return Map.of("KADMOS_URL", url, "KADMOS_TOKEN", "the-token-of-admin");
    }

    private static Invocation run(String... arguments) {
        return Invocation.of(admin(), arguments);
    }
}
