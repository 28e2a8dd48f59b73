package io.kadmos.suite.deployment.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Volume;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A node in a container with a read-only root file system, a data volume and minimal privileges. */
@NullUnmarked // Any field of a Docker response may be null; a test that dereferences a missing field fails.
final class ContainerNode {

    private static final int HTTP = 8080;
    private static final int MANAGEMENT = 9080;
    private static final long MEMORY_BYTES = 512L << 20;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    /** Generous, because several nodes start at once on a busy build machine. */
    static final Duration TIMEOUT = Duration.ofMinutes(4);
    static final long POLL_MILLIS = 200;
    private static final int STOP_SECONDS = 30;
    /** In bytes, including the IP header. */
    private static final String LONG_DATAGRAMS = "1000:65535";
    private static final JsonMapper JSON = new JsonMapper();

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2)).build();
    private final String name;
    private final String volume;
    private final Network network;
    private final GenericContainer<?> container;

    /** Creates a node without starting it. The volume outlives the container. */
    ContainerNode(String image, String name, String volume, Network network, Map<String, String> settings) {
        this.name = name;
        this.volume = volume;
        this.network = network;
        this.container = new GenericContainer<>(image)
                .withNetwork(network).withNetworkAliases(name)
                .withExposedPorts(HTTP, MANAGEMENT)
                .withEnv(settings)
                .withTmpFs(Map.of("/tmp", "rw"))
                .withCreateContainerCmdModifier(this::harden)
                .waitingFor(Wait.forListeningPorts(HTTP, MANAGEMENT).withStartupTimeout(TIMEOUT));
    }

    private void harden(CreateContainerCmd command) {
        command.withHostName(name).getHostConfig().withReadonlyRootfs(true).withMemory(MEMORY_BYTES)
                .withCapDrop(Capability.ALL).withBinds(new Bind(volume, new Volume("/data")));
    }

    String name() {
        return name;
    }

    /** Returns once its ports are open. */
    void start() {
        container.start();
    }

    /** Sends SIGTERM and returns the exit code. Removes the container and keeps the volume. */
    long stop() {
        docker().stopContainerCmd(container.getContainerId()).withTimeout(STOP_SECONDS).exec();
        long exitCode = inspect().getState().getExitCodeLong();
        container.stop();
        return exitCode;
    }

    /** Removes the container in any state, if it was ever started. */
    void remove() {
        container.stop();
    }

    void kill() {
        docker().killContainerCmd(container.getContainerId()).exec();
    }

    /** Restarts the container after it was killed. */
    void startAgain() {
        docker().startContainerCmd(container.getContainerId()).exec();
    }

    /** Disconnects the container from the cluster network, which also removes its published ports. */
    void disconnect() {
        docker().disconnectFromNetworkCmd().withContainerId(container.getContainerId())
                .withNetworkId(network.getId()).exec();
    }

    /** Reconnects the container to the cluster network, with its previous name and any free address. */
    void reconnect() {
        docker().connectToNetworkCmd().withContainerId(container.getContainerId()).withNetworkId(network.getId())
                .withContainerNetwork(new ContainerNetwork().withAliases(name)).exec();
    }

    /** Drops all large incoming datagrams, like a link with a small MTU. Requires root. */
    void loseLongDatagrams() throws IOException, InterruptedException {
        firewall("--append");
    }

    /** Stops dropping large datagrams. */
    void passLongDatagrams() throws IOException, InterruptedException {
        firewall("--delete");
    }

    private void firewall(String change) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("nsenter", "--net", "--target",
                inspect().getState().getPidLong().toString(),
                "iptables", change, "INPUT", "--protocol", "udp", "--match", "length", "--length", LONG_DATAGRAMS,
                "--jump", "DROP").inheritIO().start();
        if (process.waitFor() != 0) {
            throw new IOException("the firewall of " + name + " cannot be changed");
        }
    }

    /** The container's address on the cluster network. */
    String address() {
        return inspect().getNetworkSettings().getNetworks().values().iterator().next().getIpAddress();
    }

    /** Runs a command in the container and returns its output. */
    String run(String... command) throws IOException, InterruptedException {
        return container.execInContainer(command).getStdout();
    }

    String log() {
        return container.getLogs();
    }

    void awaitReady() throws InterruptedException {
        await("\"reason\":\"ready\"");
    }

    /** Waits until the readiness response contains the text. */
    void await(String expected) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String seen = readiness();
        while (!seen.contains(expected)) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(name + " is not " + expected + " but " + seen + "\n" + log());
            }
            Thread.sleep(POLL_MILLIS);
            seen = readiness();
        }
    }

    private String readiness() throws InterruptedException {
        try {
            return send(request(MANAGEMENT, "/actuator/health/readiness").build()).body();
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Returns the status code, or 0 if there was no response. */
    int put(String key, String value) throws InterruptedException {
        try {
            return send(request(HTTP, "/kv/" + key).PUT(BodyPublishers.ofString(value)).build()).statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    HttpResponse<String> get(String key) throws IOException, InterruptedException {
        return send(request(HTTP, "/kv/" + key).build());
    }

    /** The node's response from an endpoint under {@code /cluster}. A 503 is retried, and any other error fails. */
    JsonNode cluster(String path) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        HttpRequest request = request(HTTP, "/cluster" + path).build();
        HttpResponse<String> response = send(request);
        while (response.statusCode() == 503 && System.nanoTime() < deadline) {
            Thread.sleep(POLL_MILLIS);
            response = send(request);
        }
        if (response.statusCode() != 200) {
            throw new AssertionError(name + " responds with " + response.body() + "\n" + log());
        }
        return JSON.readTree(response.body());
    }

    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        return client.send(request, BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(int port, String path) throws IOException {
        return HttpRequest.newBuilder(URI.create("http://" + container.getHost() + ":" + published(port) + path))
                .timeout(REQUEST_TIMEOUT);
    }

    /** The current host address of a published port, which changes after a restart or a network change. */
    private String published(int port) throws IOException {
        var bindings = inspect().getNetworkSettings().getPorts().getBindings().get(ExposedPort.tcp(port));
        if (bindings == null || bindings.length == 0) {
            throw new IOException(name + " publishes nothing at the moment");
        }
        return bindings[0].getHostPortSpec();
    }

    private InspectContainerResponse inspect() {
        return docker().inspectContainerCmd(container.getContainerId()).exec();
    }

    private DockerClient docker() {
        return container.getDockerClient();
    }
}
