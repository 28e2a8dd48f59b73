package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.cli.Invocation;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.Script;
import io.kadmos.testing.Tool;

/**
 * One scenario through each documented proxy with compression, whose results must equal those without a proxy. The
 * requests of curl are in curl-tour.sh, and the calls of the three clients in {@link ClientTour}.
 */
@Tag("long")
final class ProxyScenarioIT {

    private static final Path CURL_TOUR = Path.of("src/test/resources/clients/curl-tour.sh");
    private static final int BYTES_BEFORE_BREAK = 150_000;
    /** The exit codes of curl after a connection was closed or reset before the end of a response. */
    private static final List<Integer> BROKEN_TRANSFER = List.of(18, 52, 56);

    @TempDir
    private static Path application;
    @AutoClose
    private static RunningGateway node;
    private static InstalledClients clients;
    private static String nodeUrl;
    private static Map<String, Future<List<String>>> withoutProxy;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws Exception {
        node = RunningGateway.start("--server.address=127.0.0.1");
        nodeUrl = "http://127.0.0.1:" + node.port("local.server.port");
        clients = new InstalledClients(application);
        ClientDriver.saveAll(clients);
        clients.install();
        withoutProxy = takeTours(nodeUrl);
    }

    @ParameterizedTest
    @EnumSource
    void everyResultIsTheSameAsWithoutAProxy(ProxyKind kind) throws Exception {
        try (ProxyKind.Running proxy = start(kind, nodeUrl, kind::withCompression)) {
            node.put("/kv/compressible", "text ".repeat(1_000), "Content-Type: text/plain");
            assertThat(Tool.named("curl").run("-sS", "--noproxy", "*", "--compressed", "-D-", "-o/dev/null",
                    proxy.url() + "/kv/compressible").succeeded()).containsIgnoringCase("Content-Encoding:");
            assertAll(takeTours(proxy.url()).entrySet().stream().map(tour -> () -> assertThat(tour.getValue().get())
                    .as(tour.getKey())
                    .containsExactlyElementsOf(Objects.requireNonNull(withoutProxy.get(tour.getKey())).get())));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDownloadIsCompletedWhenTheConnectionToTheProxyBreaks(ProxyKind kind) throws Exception {
        try (ProxyKind.Running proxy = start(kind, nodeUrl, kind::withCompression)) {
            assertDownloadsDespiteBreaks(proxy.url());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TRAEFIK", "CADDY"})
    void theClientsGetTheStoredBytesFromAProxyThatDecompresses(ProxyKind kind) throws Exception {
        try (ProxyKind.Running proxy = start(kind, nodeUrl, ProxyKind::withDecompression)) {
            assertDownloadsDespiteBreaks(proxy.url());
        }
    }

    /** A proxy that compresses replaces the length, and must not end its response as if it were complete. */
    @ParameterizedTest
    @EnumSource
    void aResponseFailsWhenTheConnectionToTheNodeBreaks(ProxyKind kind) throws Exception {
        node.put("/kv/broken", "text ".repeat(100_000), "Content-Type: text/plain");
        try (FaultyProxy breaking = new FaultyProxy(node.port("local.server.port"));
                ProxyKind.Running proxy = start(kind, breaking.url(), kind::withCompression)) {
            // The node would compress the export to less than these bytes.
            breaking.use(exchange -> exchange.replace("(?im)^Accept-Encoding:.*\r\n", "")
                    .forwardUpTo(BYTES_BEFORE_BREAK));
            for (String path : List.of("/kv/broken", "/cluster/export?prefix=broken")) {
                for (String encoding : List.of("--no-compressed", "--compressed")) {
                    Tool.Result curl = Tool.named("curl").run("-fsS", "--noproxy", "*", "--retry", "100",
                            "--retry-delay", "1", encoding,
                            "-o", directory.resolve("download").toString(), proxy.url() + path);
                    assertThat(curl.status()).as("%s %s: %s", encoding, path, curl.output()).isIn(BROKEN_TRANSFER);
                }
            }
        }
    }

    /** Breaks the first response for each reader. The command line then resumes, and the clients start again. */
    private static void assertDownloadsDespiteBreaks(String url) throws Exception {
        String key = UUID.randomUUID().toString();
        EncodedValue.LARGE.store(node, key);
        AtomicBoolean hasBroken = new AtomicBoolean();
        try (FaultyProxy breaking = new FaultyProxy(URI.create(url).getPort())) {
            breaking.use(exchange -> exchange
                    .forwardUpTo(exchange.is(key) && !hasBroken.getAndSet(true) ? BYTES_BEFORE_BREAK : Long.MAX_VALUE));
            Map<String, String> environment = Map.of("KADMOS_URL", breaking.url() + URI.create(url).getPath());
            Invocation get = Invocation.of(environment, "get", key);
            assertThat(get.exitCode()).as(get.err()).isZero();
            assertThat(get.bytes()).isEqualTo(EncodedValue.LARGE.bytes());
            assertThat(hasBroken.getAndSet(false)).isTrue();
            for (ClientLanguage language : ClientLanguage.values()) {
                try (ClientDriver client = new ClientDriver(clients, language, environment)) {
                    assertThat(client.run("describe", key)).as(language.name()).contains(EncodedValue.LARGE.digest());
                }
                assertThat(hasBroken.getAndSet(false)).isTrue();
            }
        }
    }

    private ProxyKind.Running start(ProxyKind kind, String upstream, UnaryOperator<String> edit) throws IOException {
        return kind.start(directory, List.of(URI.create(upstream).getAuthority()), node.port("local.management.port"),
                edit);
    }

    /** Takes all tours at the same time, because much of each is waiting. */
    private static Map<String, Future<List<String>>> takeTours(String url) {
        Map<String, Callable<List<String>>> tours = new LinkedHashMap<>();
        for (String option : List.of("--no-compressed", "--compressed")) {
            tours.put("curl " + option, () -> curlTour(url, option));
        }
        for (ClientLanguage language : ClientLanguage.values()) {
            tours.put(language.name(), () -> {
                try (ClientDriver client = new ClientDriver(clients, language, Map.of("KADMOS_URL", url))) {
                    return ClientTour.take(client, node, UUID.randomUUID() + "/");
                }
            });
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Map<String, Future<List<String>>> results = new LinkedHashMap<>();
            tours.forEach((name, tour) -> results.put(name, threads.submit(tour)));
            return results;
        }
    }

    private static List<String> curlTour(String url, String option) throws Exception {
        Path files = Files.createTempDirectory(application, "curl");
        Script.start(files,
                Map.of("URL", url, "NODE", nodeUrl, "PREFIX", UUID.randomUUID().toString(), "ENCODING", option),
                Files.readString(CURL_TOUR)).succeed();
        return Files.readAllLines(files.resolve("results"));
    }
}
