package io.kadmos.suite.deployment.container;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.testcontainers.junit.jupiter.Testcontainers;
import tools.jackson.databind.json.JsonMapper;

/**
 * Starts and stops the Compose file as users do. The file publishes the fixed ports 8080 to 8084, which must be free
 * during the test.
 */
@Testcontainers(disabledWithoutDocker = true)
@Isolated("five nodes start at once, and Docker gives up on one that is not ready within the image's start period")
@Tag("long")
final class ComposeIT {

    /** A separate project name, so that the test does not touch a developer's own cluster. */
    private static final String PROJECT = "kadmos-compose-test";
    /** An override file that disables the C2 compiler, because the nodes are too short-lived to benefit from it. */
    private static final String SHORT_LIVED = "src/test/resources/compose-short-lived.yml";
    private static final int FIRST_PORT = 8080;
    private static final int NODES = 5;
    private static final int ATTEMPTS = 5;

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @BeforeAll
    static void begin() throws Exception {
        assumeTrue(run("version").succeeded(), "docker compose is not installed");
        KadmosImage.build();
        up();
    }

    @AfterAll
    static void end() throws Exception {
        run("down", "--volumes", "--timeout", "20");
    }

    @Test
    void bringsUpFiveHealthyNodes() throws Exception {
        assertThat(run("ps", "--format", "{{.Service}} {{.Health}}").output().lines()).contains("kadmos-1 healthy",
                "kadmos-2 healthy", "kadmos-3 healthy", "kadmos-4 healthy", "kadmos-5 healthy");
        assertThat(put(0, "greeting", "hello")).isIn(201, 204);
        for (int node = 0; node < NODES; node++) {
            assertThat(get(node, "greeting").body()).isEqualTo("hello");
        }
    }

    @Test
    void continuesWhileANodeIsStopped() throws Exception {
        assertThat(run("stop", "kadmos-3").succeeded()).isTrue();
        assertThat(run("ps", "--all", "--format", "{{.Service}} {{.ExitCode}}").output()).contains("kadmos-3 143");
        assertThat(put(4, "while-stopped", "written")).isIn(201, 204);
        up();
        assertThat(get(2, "while-stopped").body()).isEqualTo("written");
    }

    @Test
    void keepsTheGeneratedSecretAndTheDataWhenItGoesDown() throws Exception {
        assertThat(put(1, "kept", "value")).isIn(201, 204);
        awaitHandOver();
        assertThat(run("down").succeeded()).isTrue();
        up();
        assertThat(get(3, "kept").body()).isEqualTo("value");
    }

    @Test
    void onlyOneServiceBuildsTheImage() throws Exception {
        assertThat(run("config").output().lines().map(String::strip)).containsOnlyOnce("build:");
    }

    @Test
    void configuresItsObservers() throws Exception {
        Run config = run("--profile", "observability", "config");
        assertThat(config.output()).contains("/charts/kadmos/files/prometheus.yml",
                "/charts/kadmos/files/alerts.yml", "/charts/kadmos/files/dashboard.json",
                "/src/dist/grafana/datasources.yml", "/src/dist/grafana/dashboards.yml");
    }

    /**
     * Starts the nodes that are not running, and waits until all are healthy. Compose reports "unhealthy" alike for a
     * node that is slow, never becomes ready, or crashes and restarts; the failure message shows which applies.
     */
    private static void up() throws IOException, InterruptedException {
        Run up = run("up", "--no-build", "--detach", "--wait");
        if (!up.succeeded()) {
            String states = run("ps", "--all", "--format", "{{.Service}} {{.Status}}").output();
            String logs = run("logs", "--timestamps").output().lines()
                    .filter(line -> !line.contains(" INFO ") || line.contains("readiness=")).collect(joining("\n"));
            throw new AssertionError(up.output() + states + logs);
        }
    }

    /**
     * Waits until the first three nodes hold too few slots to become ready on their own: half, with these node names.
     */
    private static void awaitHandOver() {
        HttpRequest nodes = HttpRequest.newBuilder(URI.create("http://localhost:" + FIRST_PORT + "/cluster/nodes"))
                .build();
        await().atMost(ContainerNode.TIMEOUT).pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(JsonMapper.shared().readTree(send(nodes).body()).get("nodes")
                        .valueStream().map(node -> node.get("name").asString() + " " + node.get("slots")))
                        .contains("kadmos-4 2048", "kadmos-5 2048"));
    }

    private static int put(int node, String key, String value) throws IOException, InterruptedException {
        return send(request(node, key).PUT(BodyPublishers.ofString(value)).build()).statusCode();
    }

    private static HttpResponse<String> get(int node, String key) throws IOException, InterruptedException {
        return send(request(node, key).build());
    }

    /**
     * Retries after a 503, as the response instructs clients to. Five nodes that have just started and are handing over
     * slots may miss a deadline on a slow machine.
     */
    private static HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> reply = CLIENT.send(request, BodyHandlers.ofString());
        for (int attempt = 1; reply.statusCode() == 503; attempt++) {
            assertThat(attempt).as("%s: %s", request, reply.body()).isLessThan(ATTEMPTS);
            Thread.sleep(Duration.ofSeconds(reply.headers().firstValueAsLong("Retry-After").orElse(1)));
            reply = CLIENT.send(request, BodyHandlers.ofString());
        }
        return reply;
    }

    private static HttpRequest.Builder request(int node, String key) {
        return HttpRequest.newBuilder(URI.create("http://localhost:" + (FIRST_PORT + node) + "/kv/" + key));
    }

    /** The output of a command, and whether it succeeded. */
    private record Run(String output, boolean succeeded) {}

    private static Run run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("docker", "compose", "--project-name", PROJECT,
                "--file", "docker-compose.yml", "--file", SHORT_LIVED));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(output, process.waitFor() == 0);
    }
}
