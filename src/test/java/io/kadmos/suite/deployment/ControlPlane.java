package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.Tool;

/** Real etcd, kube-apiserver and kube-controller-manager on loopback, with RBAC. There is no scheduler or kubelet. */
final class ControlPlane implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(3);
    static final JsonMapper JSON = new JsonMapper();

    private final Path directory;
    private final int port = FreePorts.draw();
    private final String adminToken = UUID.randomUUID().toString();
    private final List<Process> servers = new ArrayList<>();
    private final HttpClient client;

    /** Creates the credentials, and starts nothing. */
    ControlPlane(Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        selfSign(certificate(), directory.resolve("tls.key"), "IP:127.0.0.1");
        client = HttpClient.newBuilder().sslContext(SslBundle
                .of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate(Files.readString(certificate()))))
                .createSslContext()).build();
        Files.writeString(directory.resolve("tokens.csv"), adminToken + ",admin,admin,system:masters\n");
        Files.writeString(kubeconfig(), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                users: [{name: admin, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: admin}}]
                current-context: test
                """.formatted(port, certificate(), adminToken));
    }

    /** Writes a key and a certificate that is its own authority. */
    static void selfSign(Path certificate, Path key, String names) throws IOException, InterruptedException {
        Tool.named("openssl").run("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test",
                "-addext", "subjectAltName=" + names, "-keyout", key.toString(), "-out", certificate.toString())
                .succeeded();
    }

    void start() throws IOException {
        String etcd = "http://127.0.0.1:" + FreePorts.draw();
        String peers = "http://127.0.0.1:" + FreePorts.draw();
        Path key = directory.resolve("tls.key");
        serve("etcd", "--data-dir=" + directory.resolve("etcd"), "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd, "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers, "--initial-cluster=default=" + peers, "--unsafe-no-fsync");
        serve("kube-apiserver", "--etcd-servers=" + etcd, "--bind-address=127.0.0.1", "--secure-port=" + port,
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                "--tls-cert-file=" + certificate(), "--tls-private-key-file=" + key, "--authorization-mode=RBAC",
                "--token-auth-file=" + directory.resolve("tokens.csv"), "--service-cluster-ip-range=10.0.0.0/24",
                "--service-account-issuer=https://127.0.0.1", "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key);
        await("the API server").atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class)
                .failFast(this::requireRunning).until(() -> send("GET", "/readyz", null).statusCode() == 200);
        // The tests create the Jobs of a CronJob. Its controller would add one whenever they run at a scheduled time.
        serve("kube-controller-manager", "--kubeconfig=" + kubeconfig(), "--secure-port=0", "--leader-elect=false",
                "--controllers=statefulset,job,serviceaccount,garbagecollector");
    }

    private void serve(String program, String... arguments) throws IOException {
        servers.add(process(program, List.of(arguments)).redirectOutput(directory.resolve(program + ".log").toFile())
                .start());
    }

    private void requireRunning() throws IOException {
        if (!servers.stream().allMatch(Process::isAlive)) {
            throw new AssertionError(Files.readString(directory.resolve("etcd.log"))
                    + Files.readString(directory.resolve("kube-apiserver.log")));
        }
    }

    /** The environment names no other cluster, proxy or cache. */
    private ProcessBuilder process(String program, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(Tool.named(program).path().toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        return builder;
    }

    /** Runs helm or kubectl as an administrator. */
    Tool.Result run(String program, String namespace, List<String> arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--kubeconfig=" + kubeconfig(), "--namespace=" + namespace));
        all.addAll(arguments);
        return complete(process(program, all));
    }

    /** Runs shell commands in which {@code helm} and {@code kubectl} use a namespace of this cluster. */
    Tool.Result runScript(String helm, String namespace, String commands) throws IOException, InterruptedException {
        String function = "%s() { '%s' --kubeconfig='" + kubeconfig() + "' --namespace=" + namespace + " \"$@\"; }; ";
        return complete(process("bash", List.of("-ec", function.formatted("helm", Tool.named(helm).path())
                + function.formatted("kubectl", Tool.named("kubectl").path()) + commands)));
    }

    private static Tool.Result complete(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Tool.Result(process.waitFor(), output);
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return require("GET", path, null);
    }

    /** Sends a request that must succeed. */
    JsonNode require(String method, String path, @Nullable Object body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, body);
        assertThat(response.statusCode()).as("%s %s: %s", method, path, response.body()).isBetween(200, 299);
        return JSON.readTree(response.body());
    }

    HttpResponse<String> send(String method, String path, @Nullable Object body)
            throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path)).timeout(TIMEOUT)
                .header("Authorization", "Bearer " + adminToken)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method,
                        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build(), BodyHandlers.ofString());
    }

    int port() {
        return port;
    }

    Path certificate() {
        return directory.resolve("tls.crt");
    }

    private Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    @Override
    public void close() {
        client.shutdownNow();
        servers.reversed().forEach(server -> server.destroyForcibly().onExit().join());
    }
}
