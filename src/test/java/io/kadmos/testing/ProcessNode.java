package io.kadmos.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.Kadmos;
import io.kadmos.http.openapi.OpenApiValidator;

/** A node in its own process, started from the packaged jar as users start it. */
public final class ProcessNode {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ADMIN_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(6);
    private static final long POLL_MILLIS = 100;
    private static final int TAIL_LINES = 40;

    private final HttpClient client = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();
    private final JsonMapper json = new JsonMapper();
    private final Path directory;
    private final List<String> settings;
    private final int httpPort = FreePorts.draw();
    private final int managementPort = FreePorts.draw();
    private final Map<String, String> environment = new HashMap<>();
    private int peerPort;
    private boolean hasFewSlots;
    private volatile boolean isOfThisVersion;
    private volatile boolean isAwaitingPorts;
    private volatile @Nullable Process process;

    /** Creates a node without starting it. The node is named after the directory, which holds its data and log. */
    public ProcessNode(Path directory, int peerPort, List<String> settings) {
        this.directory = directory;
        this.peerPort = peerPort;
        this.settings = settings;
    }

    /** The packaged jar. */
    public static Path jar() {
        return Path
                .of(Objects.requireNonNull(System.getProperty("packaged.jar"), "packaged.jar names the packaged jar"));
    }

    public String name() {
        return directory.getFileName().toString();
    }

    /** The address of the client port. */
    public String address() {
        return "127.0.0.1:" + httpPort;
    }

    /** The address of the management port. */
    public String managementAddress() {
        return "127.0.0.1:" + managementPort;
    }

    public int peerPort() {
        return peerPort;
    }

    /** Additional environment variables for later starts. */
    public Map<String, String> environment() {
        return environment;
    }

    /** Applies {@link FewSlots} to later starts from the packaged jar. */
    void useFewSlots() {
        hasFewSlots = true;
    }

    public void start() throws IOException {
        start(List.of());
    }

    /** Starts the node with additional JVM options. */
    public void start(List<String> options) throws IOException {
        JavaCommand java = JavaCommand.forNode().with(options);
        if (hasFewSlots) { // the AOT cache stays valid while the jar comes first
            startWithClassPath(jar() + File.pathSeparator + FewSlots.installIn(directory.resolve("classes")), java);
        } else {
            startFrom(jar(), java);
        }
    }

    /** Starts the node from another jar, such as that of a release. */
    public void startFrom(Path jar, JavaCommand java) throws IOException {
        start(java, List.of("-jar", jar.toString()));
    }

    /** Starts the node from the classes of the tests, some of which are replaced by those in a directory. */
    public void startWithClasses(Path replacements, List<String> options) throws IOException {
        startWithClassPath(replacements + File.pathSeparator + System.getProperty("java.class.path"),
                JavaCommand.withoutCache().with(options));
    }

    private void startWithClassPath(String classPath, JavaCommand java) throws IOException {
        start(java, List.of("-cp", classPath, Kadmos.class.getName()));
    }

    private void start(JavaCommand java, List<String> program) throws IOException {
        isOfThisVersion = !program.contains("-jar") || program.contains(jar().toString());
        List<String> command = new ArrayList<>(java.words());
        command.add("-Djava.io.tmpdir=" + directory);
        command.add("-ea:io.kadmos...");
        command.addAll(program);
        command.addAll(List.of("--server.port=" + httpPort,
                "--management.server.port=" + managementPort, "--kadmos.peer.port=" + peerPort,
                "--kadmos.node.name=" + name(), "--kadmos.node.data-dir=" + data()));
        command.addAll(settings);
        if (command.stream().noneMatch(each -> each.contains("auth.mode=") || each.startsWith("--spring.config."))) {
            command.add("--kadmos.http.auth.mode=none");
        }
        Files.createDirectories(directory);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().putAll(environment);
        // No shutdown delay, unless the node's settings specify one.
        builder.environment().putIfAbsent("KADMOS_NODE_STOPDELAY", "0s");
        process = builder.start();
    }

    public long pid() {
        return started().pid();
    }

    public boolean isRunning() {
        Process started = process;
        return started != null && started.isAlive();
    }

    /** Whether a test waits for the node, and its ports are not open yet. */
    public boolean isStarting() {
        return isAwaitingPorts && isRunning();
    }

    /** Sends SIGKILL if the node is running. */
    public void kill() {
        if (isRunning()) {
            started().destroyForcibly().onExit().join();
        }
    }

    /** Sends SIGSTOP, which suspends the process. */
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        assumeSignals();
        int status = new ProcessBuilder("kill", "-" + name, Long.toString(started().pid())).start().waitFor();
        if (status != 0) {
            throw new AssertionError("kill -" + name + " ended with " + status);
        }
    }

    /** Sends SIGTERM, which may make the node drain first. */
    public void askToStop() {
        assumeSignals();
        started().destroy();
    }

    private static void assumeSignals() {
        Assumptions.assumeFalse(OS.WINDOWS.isCurrentOs(), "Windows has no SIGTERM or SIGSTOP");
    }

    /** Stops the node gracefully and returns the exit status. */
    public int terminate() throws InterruptedException {
        askToStop();
        return awaitEnd();
    }

    /** Returns the exit status. */
    public int awaitEnd() throws InterruptedException {
        if (!started().waitFor(DRAIN_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError(name() + " does not end");
        }
        return started().exitValue();
    }

    /** Deletes the node's data. The node must be stopped. */
    public void wipe() throws IOException {
        try (Stream<Path> all = Files.walk(data())) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }

    /** Sets a different peer port for the next start. */
    public void moveTo(int newPeerPort) {
        peerPort = newPeerPort;
    }

    public void awaitReady() throws IOException, InterruptedException {
        await("\"reason\":\"ready\"");
    }

    /** Waits until the readiness response contains the text. */
    public void await(String expected) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        String seen = "";
        while (!seen.contains(expected)) {
            if (System.nanoTime() > deadline || !isRunning()) {
                throw new AssertionError(name() + " is not " + expected + " but " + seen + "\n" + output());
            }
            Thread.sleep(POLL_MILLIS);
            seen = readiness();
            isAwaitingPorts = !seen.startsWith("{");
        }
    }

    public int put(String key, String value) throws IOException, InterruptedException {
        return client.send(request("/kv/" + key).PUT(BodyPublishers.ofString(value)).build(), BodyHandlers.discarding())
                .statusCode();
    }

    public HttpResponse<String> get(String key) throws IOException, InterruptedException {
        return client.send(request("/kv/" + key).build(), BodyHandlers.ofString());
    }

    public HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send(request(path).timeout(ADMIN_TIMEOUT).POST(BodyPublishers.ofString(body)), BodyHandlers.ofString());
    }

    /** The node's response from an endpoint under {@code /cluster}, such as the drain status. */
    public JsonNode cluster(String path) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + ADMIN_TIMEOUT.toNanos();
        HttpRequest.Builder request = request("/cluster" + path).timeout(ADMIN_TIMEOUT);
        HttpResponse<String> response = send(request, BodyHandlers.ofString());
        while (response.statusCode() == 503 && System.nanoTime() < deadline) { // a busy machine misses the deadline
            Thread.sleep(POLL_MILLIS);
            response = send(request, BodyHandlers.ofString());
        }
        return json.readTree(response.body());
    }

    /** Sends a request and returns the response status. */
    public int send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return send(request, BodyHandlers.discarding()).statusCode();
    }

    /** Also validates the responses under {@code /cluster}, which have more fields than those of a single node. */
    public <T> HttpResponse<T> send(HttpRequest.Builder request, BodyHandler<T> body)
            throws IOException, InterruptedException {
        HttpResponse<T> response = client.send(request.build(), body);
        return isOfThisVersion && response.uri().toString().startsWith("http://" + address() + "/cluster")
                ? OpenApiValidator.validate(response)
                : response;
    }

    /** The node's metrics in Prometheus format. */
    public String metrics() throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create("http://" + managementAddress() + "/actuator/prometheus"))
                .timeout(REQUEST_TIMEOUT).build(), BodyHandlers.ofString()).body();
    }

    /** Waits until the metrics contain a match of the regular expression. */
    public void awaitMetric(String regex) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!Pattern.compile(regex).matcher(metrics()).find()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(name() + " has no metric " + regex + "\n" + tail());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Requests a drain. */
    public void drain() throws IOException, InterruptedException {
        int status = client.send(request("/cluster/drain").POST(BodyPublishers.noBody()).build(),
                BodyHandlers.discarding()).statusCode();
        if (status != 202) {
            throw new AssertionError(name() + " answers " + status + " when asked to leave");
        }
    }

    /** Waits until the node reports that it has drained and may be stopped. */
    public void awaitDrained() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        JsonNode seen = cluster("/drain");
        while (!seen.get("state").asString().equals("drained")) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(name() + " does not leave: " + seen);
            }
            Thread.sleep(POLL_MILLIS);
            seen = cluster("/drain");
        }
    }

    /** A request to the node's gateway. */
    public HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                .timeout(REQUEST_TIMEOUT);
        token().ifPresent(token -> request.header("Authorization", "Bearer " + token));
        return request;
    }

    Optional<String> token() {
        return Optional.of(StoredAccess.ADMIN_TOKEN).filter(_ -> StoredAccess.isIn(settings));
    }

    public String output() throws IOException {
        return Files.readString(log());
    }

    /** The JVM's report on the classes that the node has loaded so far, which includes their names. */
    public String loadedClasses() throws IOException, InterruptedException {
        return JavaCommand.tool("jcmd").with(Long.toString(pid()), "VM.class_hierarchy").run().succeeded();
    }

    /** The end of the node's log. */
    public String tail() {
        try {
            List<String> lines = Files.exists(log()) ? Files.readAllLines(log()) : List.of();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the log contains the text. */
    public void awaitOutput(String expected) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!output().contains(expected)) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(name() + " does not log " + expected + "\n" + tail());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** The node's readiness response. */
    public String readiness() throws InterruptedException {
        try {
            return client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + managementPort
                    + "/actuator/health/readiness")).timeout(REQUEST_TIMEOUT).build(), BodyHandlers.ofString()).body();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private Process started() {
        return Objects.requireNonNull(process, "not started");
    }

    public Path data() {
        return directory.resolve("data");
    }

    private Path log() {
        return directory.resolve("log");
    }
}
