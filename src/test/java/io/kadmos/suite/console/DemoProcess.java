package io.kadmos.suite.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.JavaCommand;

/** {@code kadmos demo} from the packaged jar, with a heap of at most 1 GiB. Gateways are numbered from 1. */
final class DemoProcess implements AutoCloseable {

    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    /** These offsets put all ports between those of {@link FreePorts} and the ephemeral range. */
    private static final AtomicInteger OFFSETS = new AtomicInteger(22_600);

    private final int offset = OFFSETS.getAndAdd(100);
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path log;
    private final Process process;
    private final String startCost;

    /** Starts the demo in a working directory, and waits until it is ready. */
    DemoProcess(Path directory, String... options) throws IOException {
        JavaCommand command = JavaCommand.forNode().with("-Xmx1g", "-Djava.io.tmpdir=" + directory).packagedJar()
                .with("demo", "--port-offset=" + offset).with(options);
        log = directory.resolve("demo.log");
        ProcessBuilder builder = command.builder().directory(directory.toFile()).redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("KADMOS_HTTP_REQUESTDEADLINE", "20s");
        long began = System.nanoTime();
        process = builder.start();
        try {
            eventually().until(() -> log().contains("the cluster is ready") || !process.isAlive());
            assertThat(process.isAlive()).as(log()).isTrue();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        startCost = (System.nanoTime() - began) / 1_000_000 + " ms, and "
                + process.info().totalCpuDuration().orElseThrow().toMillis() + " ms of CPU time";
    }

    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(200));
    }

    int port(int documented) {
        return documented + offset;
    }

    /** The start time, and the heap that is in use after a full collection. */
    String cost() throws IOException, InterruptedException {
        String total = JavaCommand.tool("jcmd").with(Long.toString(process.pid()), "GC.class_histogram").run()
                .succeeded().strip();
        return "ready after " + startCost + "; live heap "
                + (Long.parseLong(total.substring(total.lastIndexOf(' ') + 1)) >> 20) + " MiB";
    }

    HttpRequest.Builder request(int gateway, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(8079 + gateway) + path)).timeout(TIMEOUT);
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    HttpResponse<String> post(int gateway, String path) throws IOException, InterruptedException {
        return send(request(gateway, path).POST(BodyPublishers.noBody()));
    }

    /** Sends a request to {@code /demo/nodes} that must succeed. */
    void control(int gateway, String rest) throws IOException, InterruptedException {
        HttpResponse<String> response = post(gateway, "/demo/nodes" + rest);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    /** The body of the first response with status 200. */
    JsonNode json(int gateway, String path) {
        return JSON.readTree(
                eventually().pollDelay(Duration.ZERO)
                        .until(() -> send(request(gateway, path)), response -> response.statusCode() == 200).body());
    }

    /** The entry of a node in {@code /demo} or {@code /cluster/nodes}. */
    JsonNode node(int gateway, String path, String name) {
        return json(gateway, path).path("nodes").valueStream().filter(node -> node.path("name").asString().equals(name))
                .findFirst().orElseGet(JSON::createObjectNode);
    }

    String log() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Stops the demo as Ctrl-C does. */
    void terminate() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(TIMEOUT)).isTrue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        http.shutdownNow();
    }
}
