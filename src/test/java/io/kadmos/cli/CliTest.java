package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.cli.backup.BackupPart;
import io.kadmos.cli.backup.BackupScan;
import io.kadmos.cli.backup.Selection;
import io.kadmos.cli.common.Arguments;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.StandardInput;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Exchanges;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.client.internal.Tls;

/** Help, usage errors, and retries against a server that fails in a chosen way. */
final class CliTest {

    static final String HEADER = """
            {"kadmos":1,"cluster":"c","clusterId":"","startedAt":"2026-01-01T00:00:00Z"}
            """;

    private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
    private final List<HttpServer> servers = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    static Set<String> commands() {
        return Cli.commands();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandHasHelpWithAnExampleAndIsCompleted(String command) {
        assertThat(Invocation.of(Map.of(), command, "--help").succeeded())
                .containsPattern("Examples?:\\R  .*kadmos " + command);
        assertThat(Invocation.of(Map.of(), "completion").succeeded()).contains("_picocli_kadmos_"
                + command.replace("-", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"get | Missing required parameter", "stauts | Did you mean status",
            "ls | Did you mean list", "gte k | Did you mean get", "frobnicate | must be one of: status, get",
            "--retry-for 5 get k | must be the first argument", "start | Did you mean serve",
            "token | a command is required", "get k --url host:8080 | http://host:8080",
            "get k --url http://me:secret@host | must not contain credentials",
            "put k v --if-match é | visible ASCII", "get k --retry-for 601 | between 0 and 600",
            "backup missing --keep 1 | existing directory", "token create --allow root | not \"root\"",
            "token create --allow backup --prefix a | must not be combined", "watch --values | requires --json",
            "put k v --retry-for forever | or forever for watch", "watch --retry-for soon | between 0 and 600",
            "drain --url http://a,http://b | NODE is required", "lock k true | must follow the argument --",
            "lock k ls -h | nothing was run", "lock k --ttl soon -- true | --ttl must be a duration",
            "token create --allow monitor --prefix a | must not be combined",
            "lock k --ttl 10ms -- true | between 1 second"})
    void aUsageErrorNamesItsCause(String arguments, String cause) {
        Invocation result = Invocation.of(Map.of(), arguments.split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(cause).doesNotContain("secret");
    }

    @Test
    void aWriteIsRepeatedOnTheNextNodeWithTheSameIdempotencyKey() throws IOException {
        String urls = serve(HttpExchange::close) + "," + serve(exchange -> respond(exchange, 201, 0, ""));
        Invocation.of(Map.of("KADMOS_URL", urls), "put", "k", "v").succeeded();
        assertThat(requests).hasSize(2).map(each -> each.getRequestHeaders().getFirst("Idempotency-Key"))
                .doesNotContainNull().containsOnly(requests.getFirst().getRequestHeaders().getFirst("Idempotency-Key"));
    }

    @Test
    void aDrainThatLeavesOneCopySaysSoBeforeItAsks() throws IOException {
        Map<String, String> node = Map.of("KADMOS_URL", serve(exchange -> respond(exchange, 200, 0, """
                {"self": {"name": "a"}, "replicationFactor": 3,
                 "nodes": [{"name": "a", "state": "active"}, {"name": "b", "state": "active"}]}""")));

        assertThat(Invocation.typing("n\n", node, "drain").err())
                .containsSubsequence("a single copy", "loses all keys", "Drain a anyway?", "cancelled");
        assertThat(requests).allMatch(request -> request.getRequestMethod().equals("GET"));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void usageSaysWhetherTheDiskLimitsTheCaches(boolean isLimited) throws IOException {
        Invocation usage = Invocation.of(Map.of("KADMOS_URL", serve(exchange -> respond(exchange, 200, 0,
                "{\"prefixes\":[],\"differingNodes\":[],\"cachesLimitedByDisk\":" + isLimited + "}"))), "usage");

        assertThat(usage.exitCode()).isZero();
        assertThat(usage.err().contains("the disk limits the caches")).isEqualTo(isLimited);
    }

    @Test
    void aWriteWithoutAResponseIsReportedAsUnknown() throws IOException {
        Invocation result = Invocation.of(Map.of("KADMOS_URL", serve(HttpExchange::close)), "delete", "k",
                "--retry-for=0");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("may or may not have been applied");
    }

    /** The socket reserves a port without listening on it. */
    @Test
    @Tag("long")
    void aRefusedFirstConnectionIsRetriedOnlyOnRequest() throws IOException {
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Map<String, String> node = Map.of("KADMOS_URL", "http://127.0.0.1:" + reserved.getLocalPort());
            assertThat(Invocation.of(node, "status").err()).doesNotContain("retrying");
            assertThat(Invocation.of(node, "status", "--retry-for=2").err()).contains("cannot connect", "retrying");
        }
    }

    /** The socket accepts connections and never responds to the TLS handshake. */
    @Test
    @Tag("long")
    void aConnectionThatTimesOutIsRetried() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            assertThat(Invocation.of(Map.of("KADMOS_URL", "https://127.0.0.1:" + silent.getLocalPort()), "get", "k",
                    "--retry-for=2").err()).contains("timed out; retrying");
        }
    }

    @Test
    void aBrokenDownloadContinuesAtTheSameVersion() throws IOException {
        String value = "0123456789".repeat(100_000);
        String urls = serve(exchange -> respond(exchange, 200, value.length(), value.substring(0, 900_000))) + ","
                + serve(exchange -> {
                    String range = exchange.getRequestHeaders().getFirst("Range");
                    String rest = value.substring(range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", "")));
                    exchange.getResponseHeaders().add("Content-Range", rangeOfRest(rest.length(), value.length()));
                    respond(exchange, range == null ? 200 : 206, rest.length(), rest);
                });
        assertThat(Invocation.of(Map.of("KADMOS_URL", urls), "get", "k").succeeded().equals(value)).isTrue();
        assertThat(requests).hasSize(2);
    }

    @Test
    void listSendsItsBoundsAndAppliesItsLimitItself() throws IOException {
        String lines = "{\"key\":\"a\"}\n{\"prefix\":\"b/\"}\n{\"key\":\"\uff01\"}\n";
        Map<String, String> node = Map.of("KADMOS_URL", serve(exchange -> respond(exchange, 200, 0, lines)));

        assertThat(Invocation.of(node, "list", "--after=0", "--delimiter=/", "--before=\ud83d\ude00").succeeded())
                .isEqualTo("a\nb/\n\uff01\n");
        assertThat(requests.getLast().getRequestURI().getQuery()).isEqualTo("after=0&before=\ud83d\ude00&delimiter=/");
        assertThat(Invocation.of(node, "list", "--limit=1", "--values", "--json").succeeded())
                .isEqualTo("{\"key\":\"a\"}\n");
        assertThat(requests.getLast().getRequestURI().getQuery()).isEqualTo("values=true");
    }

    @Test
    void keysAndMessagesCannotControlTheTerminal() throws IOException {
        String line = "{\"key\":\"a\\u001b[2J\u009b\u202eb\"}\n";
        Map<String, String> node = Map.of("KADMOS_URL", serve(exchange -> respond(exchange, 200, 0, line)));
        assertThat(Invocation.of(node, "list").succeeded()).isEqualTo("a\\u001b[2J\\u009b\\u202eb\n");
        assertThat(Invocation.of(node, "list", "--json").json().text("key")).isEqualTo("a\u001b[2J\u009b\u202eb");
        String url = serve(exchange -> respond(exchange, 400, 0, "{\"detail\":\"\\u001b[2J\"}"));
        assertThat(Invocation.of(Map.of("KADMOS_URL", url), "list").err())
                .isEqualTo("Error: \\u001b[2J" + System.lineSeparator());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"put k -hello | must follow the argument --",
            "delete -hello | must follow the argument --", "delete | KEY", "delete k --prefix k | either a KEY",
            "list logs/ --before lugs/1 | must start with", "list logs/ --after 2026 | must start with",
            "list --before= | must not be empty", "list --limit 0 | at least 1", "list --values | requires --json",
            "delete k --dry-run | --prefix", "delete --prefix= | not empty",
            "put -- k v --ttl 1h | options must precede it",
            "put k -h | nothing was stored", "put k - | standard input is empty",
            "put k | to store an empty value, pass ''", "put k v --if-match= | must not be empty",
            "put k v --ttl= | must not be empty", "delete k --if-match= | must not be empty",
            "list --prefix= | must not be empty", "backup - --prefix= | must not be empty",
            "import - --prefix= | must not be empty", "import - --strip-prefix= | must not be empty",
            "put k --token-file /dev/stdin | both a credential and the value",
            "backup missing/ | must be an existing directory"})
    void anAmbiguousArgumentSendsNothing(String arguments, String cause) throws IOException {
        Invocation result = Invocation.of(Map.of("KADMOS_URL", serve(exchange -> respond(exchange, 201, 0, ""))),
                arguments.split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(cause);
        assertThat(requests).isEmpty();
    }

    @Test
    void anArgumentThatIsNotUtf8IsRefused() {
        assertThatThrownBy(() -> Arguments.requireDecoded(List.of("k", "\uFFFD")))
                .hasMessageContaining("valid UTF-8");
    }

    @Test
    void aRedirectedFileIsReadInPlaceFromItsPosition(@TempDir Path directory) throws IOException {
        String value = "0123456789".repeat(200_000);
        Path file = Files.writeString(directory.resolve("value"), "header" + value);
        OutputStream none = OutputStream.nullOutputStream();
        try (InputStream in = new FileInputStream(file.toFile());
                StandardInput input = new StandardInput(new Terminal(in, none, none, Map.of(), false))) {
            in.skipNBytes("header".length());
            Request.Body body = input.read();
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(body.open().get().readAllBytes()).isEqualTo(value.getBytes(StandardCharsets.UTF_8));
            }
            Files.writeString(file, "shorter");
            assertThatThrownBy(() -> body.open().get().readAllBytes()).hasMessageContaining("became shorter");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k v", "delete k", "get k", "list", "watch", "status", "can-stop", "recover --yes",
            "drain --yes", "remove-node a --yes", "restore"})
    void anotherWebServerIsNoSuccess(String command, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), HEADER + "{\"keys\":0}\n");
        String url = serve(exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(new byte[]{'{', '}'});
            }
        });
        Invocation result = Invocation.of(Map.of("KADMOS_URL", url),
                command.equals("restore") ? new String[]{command, file.toString()} : command.split(" "));
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("a Kadmos node");
    }

    @Test
    void aProxyMayServeTheApiUnderKvButNeverSeesADotSegment() throws IOException {
        Map<String, String> proxy = Map.of("KADMOS_URL", serve(exchange -> respond(exchange, 201, -1, "")) + "/kv");
        assertThat(Invocation.of(proxy, "put", "a/../b", "v").exitCode()).isEqualTo(1);
        Invocation.of(proxy, "put", "k", "v").succeeded();
        assertThat(requests.getLast().getRequestURI()).hasPath("/kv/kv/k");
    }

    @Test
    void theSizeLimitOfAProxyIsNamed() throws IOException {
        String url = serve(exchange -> respond(exchange, 413, 0, "<html>"));
        assertThat(Invocation.of(Map.of("KADMOS_URL", url), "put", "k", "v").err()).contains("client_max_body_size");
    }

    /** A node closes the connection of a slow reader again and again. The pauses alone exceed the retry time. */
    @Test
    @Tag("long")
    void aDownloadContinuesAsLongAsItMakesProgress() throws IOException {
        int length = 5_000_000;
        String url = serve(exchange -> {
            String range = exchange.getRequestHeaders().getFirst("Range");
            int rest = length - (range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", "")));
            exchange.getResponseHeaders().add("Content-Range", rangeOfRest(rest, length));
            respond(exchange, range == null ? 200 : 206, rest, "x".repeat(Math.min(rest, 1_000_000)));
        });
        assertThat(Invocation.of(Map.of("KADMOS_URL", url), "get", "k", "--retry-for=2").succeeded().length())
                .isEqualTo(length);
    }

    private static String rangeOfRest(int rest, int length) {
        return "bytes " + (length - rest) + "-" + (length - 1) + "/" + length;
    }

    @Test
    void aDownloadNeverJoinsTwoVersions() throws IOException {
        String urls = serve(exchange -> respond(exchange, 200, 1_000_000, "a".repeat(900_000))) + ","
                + serve(exchange -> {
                    exchange.getResponseHeaders().add("Kadmos-Version", "2");
                    respond(exchange, 200, 1_000_000, "b".repeat(1_000_000));
                });
        assertThat(Invocation.of(Map.of("KADMOS_URL", urls), "get", "k").err()).contains("the value has changed");
    }

    @Test
    @Tag("long")
    void aBodyThatAProxyHasBufferedGetsTimeToBeStored() throws IOException {
        Request request = new Request("POST", "/")
                .body(new Request.Body(() -> new ByteArrayInputStream(new byte[20 << 20]), -1));
        String url = serve(exchange -> {
            Nodes.pause(request.idleLimit().plusSeconds(2));
            respond(exchange, 200, 0, "");
        });
        Exchanges exchanges = new Exchanges(Tls.unused(), Optional::empty, ClientOptions.NAMES);
        try {
            assertThat(new Nodes(List.of(url), exchanges, Duration.ZERO, _ -> {}).send(request, Response::status))
                    .isEqualTo(200);
        } finally {
            exchanges.close();
        }
    }

    @Test
    void aPartOfABackupIsLimitedInBytes(@TempDir Path directory) throws IOException {
        String line = "{\"key\":\"k\",\"contentType\":\"a/b\",\"value\":\"" + "A".repeat(1 << 20) + "\"}";
        Path file = Files.writeString(directory.resolve("backup"), HEADER);
        Files.write(file, Collections.nCopies(40, line), StandardOpenOption.APPEND);
        try (InputStream in = Files.newInputStream(file)) {
            assertThat(new BackupPart(new BackupScan(in), new Selection("", Set.of()))
                    .transferTo(OutputStream.nullOutputStream()))
                    .isLessThan(BackupPart.BYTES + (long) line.length());
        }
    }

    @Test
    void aCompletionScriptThatCannotBeWrittenIsAFailure() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        assertThat(Cli.run(List.of("completion"), new Terminal(InputStream.nullInputStream(), closed,
                OutputStream.nullOutputStream(), Map.of(), false))).isEqualTo(1);
    }

    private String serve(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
                exchange -> {
                    exchange.getRequestBody().readAllBytes();
                    requests.add(exchange);
                    handler.handle(exchange);
                });
        server.start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static void respond(HttpExchange exchange, int status, int length, String body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("Kadmos-Version", "1");
            exchange.getResponseHeaders().add("Content-Type", "application/x-ndjson");
            exchange.sendResponseHeaders(status, length);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
        }
    }
}
