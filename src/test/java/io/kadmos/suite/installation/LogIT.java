package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Script;
import io.kadmos.testing.Tool;

/** Tests a node's log output. */
@Tag("long")
final class LogIT {

    /** Requests that some part of the web server considers invalid, each with one header. */
    private static final List<String> STRANGE = List.of("GET /console/%252e%252e/x", "GET /console/..%252fx",
            "GET /console/%255c..%255cx", "GET /console/WEB-INF/x", "GET /console/META-INF/x",
            "GET /console/file:/etc/passwd", "GET /console/http://x/", "GET /console/%0a2026%20WARN%20x",
            "GET /v3/api-docs/%252e%252e/x", "GET /actuator/%252e%252e/env", "POST /console/index.html",
            "TRACE /console/", "BREW /", "GET /\nAccept: ///", "GET /console/\nAccept: ///",
            "GET /cluster\nAccept: text/html", "GET /cluster\nAccept: ///", "GET /console/index.html\nRange: bytes=9-1",
            "GET /console/index.html\nIf-Modified-Since: x", "GET /kv/a\nCookie: $=\u0001;;",
            "GET /kv/a\ntraceparent: x",
            "GET /kv/a\nExpect: x", "POST /cluster/recover\nContent-Type: x", "POST /cluster/import\nContent-Type: x",
            "GET /kv/a\nTransfer-Encoding: x", "GET /kv/a\nContent-Length: -1", "GET /cluster/placement?key=%ff");
    /** The console page is served only on the client port. */
    private static final String CONSOLE = "GET /console/\n";
    private static final String BROKEN_BACKUP = """
            {"kadmos":1,"cluster":"c","clusterId":"1","startedAt":"2026-01-01T00:00:00Z"}
            {"key":"a","contentType":"a/b","value":"aGVsbG8="}
            {"error":"\\n2026 WARN\\u001b[31m\\u2028"}
            """;

    @TempDir
    private Path directory;

    @Test
    void isJsonByOneSettingAndReportsEveryStateOnce() throws Exception {
        ProcessNode alone = new ProcessNode(directory.resolve("alone"), FreePorts.draw(),
                List.of("--logging.structured.format.console=logstash", "--kadmos.http.slow-request=1h"));
        try {
            alone.start();
            alone.awaitReady();
            alone.awaitOutput("readiness=ready");
            // On a slow machine, the first status of a cold JVM may time out, which is logged.
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> alone.cluster("").has("placement"));
            long before = alone.output().lines().count();
            for (String request : STRANGE) {
                send(alone.address(), request);
                if (!request.startsWith(CONSOLE)) {
                    send(alone.managementAddress(), request);
                }
            }
            assertThat(alone.output().lines().skip(before)).as("lines that strangers have written").isEmpty();
            alone.post("/cluster/import", BROKEN_BACKUP);
            alone.awaitOutput("the export failed here");
            assertThat(alone.terminate()).isEqualTo(143);
            expectPrivate(directory.resolve("alone").resolve("data"));

            List<JsonNode> lines = alone.output().lines().map(new JsonMapper()::readTree).toList();
            assertThat(lines).allSatisfy(line -> assertThat(line.has("@timestamp") && line.has("level")
                    && line.has("message") && line.has("logger_name")).as(line.toString()).isTrue());
            assertThat(lines).extracting(line -> line.get("message").asString())
                    .contains("import failed: line 3: the export failed here: \\n2026 WARN\\u001b[31m\\u2028"
                            + " imported=1 skipped=0 failed=0");
            assertThat(lines).filteredOn(line -> line.get("message").asString().startsWith("readiness=ready"))
                    .hasSize(1);
            assertThat(lines).filteredOn(line -> line.get("message").asString().endsWith("stopped")).hasSize(1);
            assertThat(lines).extracting(line -> line.get("message").asString())
                    .contains("HTTP on http://0.0.0.0:" + alone.address().split(":", 2)[1],
                            "management on http://0.0.0.0:" + alone.managementAddress().split(":", 2)[1]);
        } finally {
            alone.kill();
        }
    }

    @Test
    void reportsOnlyASuccessfulStartToSystemdAndMarksThePriorityOfEachLine() throws Exception {
        Tool.named("python3");
        ProcessNode node = new ProcessNode(directory.resolve("alone"), FreePorts.draw(), List.of());
        node.environment()
                .putAll(Map.of("NOTIFY_SOCKET", directory.resolve("notify").toString(), "JOURNAL_STREAM", "1:2",
                        "LOG_PRIORITY_PREFIX", "true"));
        assertThat(Path.of("src/dist/systemd/kadmos.service")).content().contains("\nType=notify\n",
                "LOG_PRIORITY_PREFIX=true");
        try (AutoCloseable _ = node::kill; Script systemd = Script.start(directory, Map.of(), """
                python3 -c 'import socket
                s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); s.bind("notify"); print(s.recv(99).decode())'
                """)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(directory.resolve("notify")));
            node.start(List.of("-Dkadmos.http.request-deadline=soon"));
            assertThat(node.awaitEnd()).isOne();
            assertThat(node.output()).containsPattern("(?m)^<3>.*Kadmos does not start");
            assertThat(systemd.output()).isEmpty();

            node.start();

            assertThat(systemd.succeed(Duration.ofMinutes(3))).isEqualTo("READY=1\n");
            assertThat(node.readiness()).contains("reason");
            assertThat(node.output().lines())
                    .allMatch(line -> line.matches("<3>.* ERROR .*|<4>.* WARN .*|<6>.* INFO .*"));
        }
    }

    /** Other users must not be able to read any file, including those that RocksDB created. */
    private static void expectPrivate(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.toList()).hasSizeGreaterThan(5).allSatisfy(each -> assertThat(PosixFilePermissions
                    .toString(Files.getPosixFilePermissions(each))).as("%s", each).endsWith("------"));
        }
    }

    /** Sends a request line with a header, and waits for the end of the response. */
    private static void send(String address, String request) throws IOException {
        String[] parts = address.split(":", 2);
        String[] lines = request.split("\n", 2);
        try (Socket socket = new Socket(parts[0], Integer.parseInt(parts[1], 10))) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write((lines[0] + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                    + (lines.length > 1 ? lines[1] + "\r\n" : "") + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            assertThat(socket.getInputStream().readAllBytes()).as(request).isNotEmpty();
        }
    }
}
