package io.kadmos.suite.deployment;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.Tool;

/**
 * Does the kubelet's part for a {@link ControlPlane}. A node's pod becomes ready once its Secrets exist. A Job's pod
 * runs its real commands as local processes, with its own service account, variables and volumes. Only the paths of
 * volumes and the address of the client Service are replaced.
 */
final class KubeletDouble implements AutoCloseable {

    private static final String SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
    private static final long POLL_MILLIS = 100;

    private final ControlPlane plane;
    private final Path directory;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> loop;
    /** By namespace. */
    private final Map<String, String> serviceAddresses = new ConcurrentHashMap<>();
    /** By namespace and Job, of its latest pod. */
    private final Map<String, String> logs = new ConcurrentHashMap<>();
    /** By namespace, of the latest pod of a Job that has failed. */
    private final Map<String, String> failureLogs = new ConcurrentHashMap<>();

    KubeletDouble(ControlPlane plane, Path directory) throws IOException {
        this.plane = plane;
        this.directory = directory;
        Path client = Files.createDirectories(directory.resolve("bin")).resolve("kadmos");
        Files.writeString(client, """
                #!/bin/sh
                exec %s "$@"
                """.formatted(JavaCommand.kadmos().quoted()));
        Files.setPosixFilePermissions(client, PosixFilePermissions.fromString("rwx------"));
        loop = thread.scheduleWithFixedDelay(this::synchronize, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    Tool client() {
        return new Tool(directory.resolve("bin").resolve("kadmos"));
    }

    /** Makes a running pod not ready, until it is replaced. */
    void fail(String namespace, String pod) throws IOException, InterruptedException {
        reportReady(plane.get(path(namespace, "pods", pod)), "False");
    }

    /** Sends the requests of a namespace's Jobs to this port of localhost. */
    void route(String namespace, String port) {
        serviceAddresses.put(namespace, "localhost:" + port);
    }

    String log(String namespace, String job) {
        return logs.getOrDefault(namespace + "/" + job, "");
    }

    /** Also reports a pod whose Job has succeeded in a later attempt, or has been deleted. */
    Optional<String> logOfFailedPod(String namespace) {
        return Optional.ofNullable(failureLogs.get(namespace));
    }

    Path claim(String namespace, String name) throws IOException {
        return Files.createDirectories(directory.resolve("claims").resolve(namespace).resolve(name));
    }

    /** Throws the failure that has stopped this kubelet, if any. */
    void requireRunning() {
        if (loop.isDone()) {
            throw new AssertionError("the kubelet has failed", loop.exceptionNow());
        }
    }

    private void synchronize() {
        try {
            for (JsonNode pod : plane.get("/api/v1/pods?fieldSelector=status.phase=Pending").path("items")) {
                if (pod.at("/metadata/ownerReferences/0/kind").asString("").equals("Job")) {
                    runJob(pod);
                } else {
                    startNode(pod);
                }
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void startNode(JsonNode pod) throws IOException, InterruptedException {
        for (String secret : pod.at("/spec/volumes").findValuesAsString("secretName")) {
            if (plane.send("GET", path(namespace(pod), "secrets", secret), null).statusCode() == 404) {
                return;
            }
        }
        reportReady(pod, "True");
    }

    private void reportReady(JsonNode pod, String ready) throws IOException, InterruptedException {
        report(pod, Map.of("phase", "Running", "conditions", List.of(Map.of("type", "Ready", "status", ready,
                "lastTransitionTime", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString()))));
    }

    /** The pod may have been deleted or replaced meanwhile. */
    private void report(JsonNode pod, Map<String, ?> status) throws IOException, InterruptedException {
        var response = plane.send("PATCH", path(namespace(pod), "pods", pod.at("/metadata/name").asString())
                + "/status", Map.of("status", status));
        if (!Set.of(200, 404, 409).contains(response.statusCode())) {
            throw new IOException(response.body());
        }
    }

    private void runJob(JsonNode pod) throws IOException, InterruptedException {
        Map<String, Path> volumes = new HashMap<>();
        for (JsonNode volume : pod.at("/spec/volumes")) {
            volumes.put(volume.path("name").asString(), mount(pod, volume));
        }
        StringBuilder log = new StringBuilder();
        boolean hasSucceeded = true;
        for (JsonNode container : Stream.of("initContainers", "containers")
                .flatMap(kind -> pod.path("spec").path(kind).valueStream()).toList()) {
            if (hasSucceeded) {
                Process process = process(pod, container, volumes).redirectErrorStream(true).start();
                log.append(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
                hasSucceeded = process.waitFor() == 0;
            }
        }
        logs.put(namespace(pod) + "/" + pod.at("/metadata/ownerReferences/0/name").asString(), log.toString());
        if (!hasSucceeded) {
            failureLogs.put(namespace(pod), log.toString());
        }
        report(pod, Map.of("phase", hasSucceeded ? "Succeeded" : "Failed"));
    }

    private Path mount(JsonNode pod, JsonNode volume) throws IOException, InterruptedException {
        String namespace = namespace(pod);
        if (volume.has("persistentVolumeClaim")) {
            String name = volume.at("/persistentVolumeClaim/claimName").asString();
            plane.require("PATCH", path(namespace, "persistentvolumeclaims", name) + "/status",
                    Map.of("status", Map.of("phase", "Bound")));
            return claim(namespace, name);
        }
        Path files = Files.createTempDirectory(directory, "volume");
        if (volume.has("secret")) {
            List<String> items = volume.at("/secret/items").findValuesAsString("key");
            for (var entry : secret(namespace, volume.at("/secret/secretName").asString()).entrySet()) {
                if (items.isEmpty() || items.contains(entry.getKey())) {
                    Files.writeString(files.resolve(entry.getKey()), entry.getValue());
                }
            }
        } else if (volume.has("projected")) {
            String account = path(namespace, "serviceaccounts", pod.at("/spec/serviceAccountName").asString());
            Files.writeString(files.resolve("token"), plane.require("POST", account + "/token",
                    Map.of("spec", Map.of())).at("/status/token").asString());
            Files.writeString(files.resolve("namespace"), namespace);
            Files.copy(plane.certificate(), files.resolve("ca.crt"));
        }
        return files;
    }

    private ProcessBuilder process(JsonNode pod, JsonNode container, Map<String, Path> volumes)
            throws IOException, InterruptedException {
        Map<String, String> paths = new HashMap<>();
        container.path("volumeMounts").forEach(mount -> paths.put(mount.path("mountPath").asString(),
                String.valueOf(volumes.get(mount.path("name").asString()))));
        paths.remove("/tmp");
        List<String> command = new ArrayList<>(List.of("/usr/bin/env"));
        container.path("command").forEach(word -> command.add(relocate(word.asString(), paths)));
        if (paths.containsKey(SERVICE_ACCOUNT)) {
            command.add("--service-account-dir=" + paths.get(SERVICE_ACCOUNT));
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.putAll(Map.of("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"),
                "KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", Integer.toString(plane.port())));
        for (JsonNode source : container.path("envFrom")) {
            environment.putAll(secret(namespace(pod), source.at("/secretRef/name").asString()));
        }
        for (JsonNode variable : container.path("env")) {
            environment.put(variable.path("name").asString(), relocate(value(namespace(pod), variable), paths));
        }
        return builder;
    }

    private String value(String namespace, JsonNode variable) throws IOException, InterruptedException {
        JsonNode reference = variable.at("/valueFrom/secretKeyRef");
        if (reference.isObject()) {
            return secret(namespace, reference.path("name").asString())
                    .getOrDefault(reference.path("key").asString(), "");
        }
        JsonNode entry = variable.at("/valueFrom/configMapKeyRef");
        if (entry.isObject()) {
            String map = plane.send("GET", path(namespace, "configmaps", entry.path("name").asString()), null).body();
            return ControlPlane.JSON.readTree(map).path("data").path(entry.path("key").asString()).asString("");
        }
        String value = variable.path("value").asString("");
        String service = "kadmos." + namespace + ".svc:8080";
        if (value.contains(service) && !serviceAddresses.containsKey(namespace)) {
            throw new IOException("a Job in " + namespace + " needs nodes, but the test has started none");
        }
        return value.replace(service, serviceAddresses.getOrDefault(namespace, ""));
    }

    private static String relocate(String text, Map<String, String> paths) {
        String relocated = text;
        for (var path : paths.entrySet()) {
            relocated = relocated.replace(path.getKey(), path.getValue());
        }
        return relocated;
    }

    /** The decoded data of a Secret that must exist. */
    Map<String, String> secret(String namespace, String name) throws IOException, InterruptedException {
        Map<String, String> data = new HashMap<>();
        plane.get(path(namespace, "secrets", name)).path("data").forEachEntry((key, value) -> data.put(key,
                new String(Base64.getDecoder().decode(value.asString()), StandardCharsets.UTF_8)));
        return data;
    }

    private static String namespace(JsonNode pod) {
        return pod.at("/metadata/namespace").asString();
    }

    private static String path(String namespace, String resource, String name) {
        return "/api/v1/namespaces/" + namespace + "/" + resource + "/" + name;
    }

    @Override
    public void close() {
        thread.close();
    }
}
