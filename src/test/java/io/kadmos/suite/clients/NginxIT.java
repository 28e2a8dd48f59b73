package io.kadmos.suite.clients;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Browser;
import io.kadmos.testing.HostNetwork;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ManualShell;
import io.kadmos.testing.ManualStep;
import io.kadmos.testing.Tool;

/** Runs the documented commands with curl, and the console with Chromium, through a real nginx. */
@ResourceLock(HostNetwork.LOCK)
@Order(HostNetwork.FIRST_TURN - 2)
@Tag("long")
final class NginxIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> PAGES = List.of("docs/api.md", "docs/backup.md",
            "docs/reference/backup.md");
    private static final Pattern NODE_URL = Pattern.compile("http://localhost:808\\d");
    /** Makes every curl command record its response headers and time out eventually. */
    private static final String PRELUDE = "curl() { command curl -q -sS --noproxy '*' -m 45 -D headers \"$@\"; }\n";

    @TempDir
    private static Path directory;
    private static Tool shell;
    private static Tool curl;
    @AutoClose
    private static RunningGateway gateway;
    @AutoClose
    private static Nginx nginx;

    enum Proxy {
        BARE, DOCUMENTED;

        String url() {
            return this == BARE ? nginx.bareUrl() : nginx.documentedUrl();
        }
    }

    @BeforeAll
    static void start() throws IOException {
        Tool server = Tool.named("nginx");
        shell = Tool.named("bash");
        curl = Tool.named("curl");
        gateway = RunningGateway.start("--server.address=127.0.0.1");
        nginx = new Nginx(server, directory, gateway.port("local.server.port"));
    }

    @ParameterizedTest
    @EnumSource
    void documentedCommandsProduceTheDocumentedOutput(Proxy proxy) throws IOException {
        deleteAllKeys();
        try (ManualShell manual = new ManualShell(directory.resolve("manual-" + proxy),
                commands -> NODE_URL.matcher(commands).replaceAll(proxy.url())
                        .replace("kadmos restore", "kadmos restore --yes"))) { // the cluster is not new here
            manual.send("kadmos() { KADMOS_URL='%s' %s \"$@\"; }".formatted(
                    proxy.url(), JavaCommand.kadmos().quoted()));
            for (String page : PAGES) {
                manual.run(ManualStep.of(page));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void requestsWithoutABodyNeedNoLength(Proxy proxy) throws Exception {
        String key = proxy.url() + "/kv/visits/" + proxy;
        assertThat(run("curl -f -X POST '" + key + "?add=2'")).isEqualTo("2");
        run("curl -f -X POST '" + key + "?touch&ttl=1h'");
        run("curl -X POST " + proxy.url() + "/cluster/recover");
        assertThat(status()).isEqualTo(gateway.send("POST", "/cluster/recover", "").statusCode());
    }

    @ParameterizedTest
    @EnumSource
    void keysArriveUnchanged(Proxy proxy) throws Exception {
        for (String key : List.of("a//b", "a%2F%2Fc", "100%25", "what%3F", "stra%C3%9Fe", "a;b+c%20d")) {
            run("curl -f -X PUT -d " + proxy + " '" + proxy.url() + "/kv/odd/" + key + "'");
            assertThat(gateway.get("/kv/odd/" + key).body()).as(key).isEqualTo(proxy.name());
        }
    }

    @ParameterizedTest
    @EnumSource
    void largeBatchListingAndExportAreComplete(Proxy proxy) throws Exception {
        deleteAllKeys();
        String value = "v".repeat(5_000);
        Files.write(directory.resolve("batch"), IntStream.range(0, 1_000)
                .mapToObj(i -> "{\"put\":\"bulk/" + i + "\",\"text\":\"" + value + "\"}").toList());
        String get = "curl -f --compressed ";
        assertThat(run(get + "-H 'Content-Type: application/x-ndjson' --data-binary @batch " + proxy.url() + "/kv/")
                .lines().filter(line -> line.startsWith("{\"status\":201")).count()).isEqualTo(1_000);
        assertThat(run(get + "-H 'Accept: application/x-ndjson' " + proxy.url() + "/kv/").lines().count())
                .isEqualTo(1_000);
        assertThat(run(get + proxy.url() + "/cluster/export > all && tail -1 all")).contains("\"keys\":1000");
        assertThat(run(get + "-X POST -T - " + proxy.url() + "/cluster/import?existing=replace < all"))
                .contains("\"imported\":1000");
    }

    @ParameterizedTest
    @EnumSource
    void longPollReturnsTheNextValue(Proxy proxy) throws Exception {
        String key = "/kv/polled/" + proxy;
        Process poll = startCurl(proxy.url() + key + "?wait=5m");
        try {
            await().atMost(TIMEOUT).until(() -> gateway.followers("wait") == 1);
            gateway.put(key, "news");
            assertThat(new String(poll.getInputStream().readAllBytes(), UTF_8)).isEqualTo("news");
        } finally {
            poll.destroy();
        }
    }

    @ParameterizedTest
    @EnumSource
    void eventsAreNotHeldBack(Proxy proxy) throws IOException {
        Process changes = startCurl(proxy.url() + "/kv/?prefix=followed/&follow");
        Process events = startCurl(proxy.url() + "/cluster/events");
        try {
            BufferedReader lines = changes.inputReader(UTF_8);
            assertThat(lines.readLine()).startsWith("retry: ");
            gateway.put("/kv/followed/a", "x");
            assertThat(lines.lines().anyMatch("event: put"::equals)).isTrue();
            assertThat(events.inputReader(UTF_8).lines().anyMatch("event: snapshot"::equals)).isTrue();
            assertThat(changes.isAlive() && events.isAlive()).as("the events came before the end").isTrue();
        } finally {
            changes.destroy();
            events.destroy();
        }
    }

    @ParameterizedTest
    @EnumSource
    void folderListingsHaveThePublicPath(Proxy proxy) throws Exception {
        gateway.put("/kv/folder/a", "x");
        assertThat(run("curl -f -X PROPFIND -H 'Depth: 1' " + proxy.url() + "/kv/folder/"))
                .contains("<D:href>" + URI.create(proxy.url()).getPath() + "/kv/folder/a<");
    }

    @Test
    void compressionWeakensTheEtagAndTheRejectionReportsIt() throws Exception {
        String url = nginx.documentedUrl() + "/kv/compressed";
        gateway.put("/kv/compressed", "text ".repeat(100), "Content-Type: text/plain");
        assertThat(run("curl -f --compressed " + url)).startsWith("text text");
        assertThat(header("Content-Encoding")).isEqualTo("gzip");
        String weak = header("ETag");
        String version = header("Kadmos-Version");
        assertThat(weak).startsWith("W/");
        assertThat(run("curl -X PUT -d new -H 'If-Match: " + weak + "' " + url)).contains("412", "weak");
        run("curl -f -X PUT -d new -H 'If-Match: " + version + "' " + url);
    }

    @Test
    void consoleWorksThroughBothConfigurations() {
        try (Browser browser = Browser.start()) {
            PlaywrightAssertions.setDefaultAssertionTimeout((double) TIMEOUT.toMillis());
            for (Proxy proxy : Proxy.values()) {
                Page page = browser.open(1360, 900, ColorScheme.LIGHT);
                int earlier = browser.requests().size();
                page.navigate(proxy.url() + "/");
                assertThat(page).hasURL(proxy.url() + "/console/");
                assertThat(page.locator("#ranking")).containsText("Replica");
                page.locator("#navigation a:text('Cluster')").click();
                assertThat(page.locator("#journal")).containsText("Connected to the event stream");
                gateway.put("/kv/compressible", "text ".repeat(100), "Content-Type: text/plain");
                page.locator("#navigation a:text('API')").click();
                page.locator("#operations-values-copy .opblock-summary-control").click();
                page.locator(".execute").click();
                assertThat(page.locator(".live-responses-table .response .response-col_status"))
                        .hasText(Pattern.compile("20[14]"));
                page.navigate(proxy.url() + "/console/keys.html?key=compressible");
                page.locator("#value").fill("edited");
                page.locator("#save").click();
                assertThat(page.locator("#outcome")).hasText("Saved.");
                page.locator("#follow-list").click();
                assertThat(page.locator("#follow-state")).hasText("live");
                page.evaluate("fetch('../kv/console/" + proxy + "', { method: 'PUT', body: 'x' })");
                assertThat(page.locator("#journal")).containsText("put console/" + proxy);
                assertThat(browser.requests().stream().skip(earlier)).allMatch(url -> url.startsWith(proxy.url()));
                page.close();
            }
            browser.assertCleanAndOffline();
        }
    }

    private static void deleteAllKeys() {
        JsonMapper json = new JsonMapper();
        gateway.get("/kv/", "Accept: application/x-ndjson").body().lines()
                .map(line -> URLEncoder.encode(json.readTree(line).path("key").asString(), UTF_8).replace("+", "%20"))
                .forEach(key -> assertThat(gateway.send("DELETE", "/kv/" + key, "").statusCode()).isEqualTo(204));
    }

    private static Process startCurl(String url) throws IOException {
        return new ProcessBuilder(curl.path().toString(), "-q", "-sSN", "--noproxy", "*", "--compressed", "-m", "45",
                url).redirectErrorStream(true).start();
    }

    /** Runs a command that must succeed, and returns its output. */
    private static String run(String command) throws IOException, InterruptedException {
        Tool.Result result = shell(command);
        assertThat(result.status()).as("%s: %.300s", command, result.output()).isZero();
        return result.output();
    }

    private static Tool.Result shell(String command) throws IOException, InterruptedException {
        return shell.run("-c", PRELUDE + "cd \"$0\" || exit\n" + command, directory.toString());
    }

    /** The final status of the last command. */
    private static int status() throws IOException {
        return Integer.parseInt(headers().filter(line -> line.startsWith("HTTP/")).toList().getLast().substring(9, 12));
    }

    /** A response header of the last command, or the empty string. */
    private static String header(String name) throws IOException {
        return headers().filter(line -> line.startsWith(name + ": ")).map(line -> line.substring(name.length() + 2))
                .findFirst().orElse("");
    }

    private static Stream<String> headers() throws IOException {
        return Files.readAllLines(directory.resolve("headers")).stream();
    }
}
