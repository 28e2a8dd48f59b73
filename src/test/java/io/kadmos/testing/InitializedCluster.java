package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

import io.kadmos.client.KadmosClient;

/** Three nodes with the settings, certificates and token that {@code kadmos init} writes, on free ports. */
public final class InitializedCluster implements AutoCloseable {

    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final List<ProcessNode> nodes = new ArrayList<>();
    private final Path caFile;
    private final String token;
    private final SSLContext tls;

    /** Writes the files, and starts no node yet. */
    public InitializedCluster(Path directory) throws Exception {
        Path files = directory.resolve("kadmos-cluster");
        JavaCommand.kadmos("init", "--dir", files.toString()).with(HOSTS).run().succeeded();
        caFile = files.resolve("ca.crt");
        token = Files.readString(files.resolve("admin.env")).replaceFirst("(?s).*KADMOS_TOKEN=(\\S+).*", "$1");
        tls = trusting(caFile);
        List<Integer> peerPorts = HOSTS.stream().map(_ -> FreePorts.draw()).toList();
        String seeds = peerPorts.stream().map(port -> HOSTS.get(peerPorts.indexOf(port)) + ":" + port)
                .collect(Collectors.joining(","));
        for (String host : HOSTS) {
            Path own = files.resolve(host);
            Path settings = own.resolve("application.yml");
            Files.writeString(settings, Files.readString(settings).replace("/etc/kadmos", own.toString()));
            nodes.add(new ProcessNode(directory.resolve(host), peerPorts.get(nodes.size()),
                    List.of("--spring.config.additional-location=file:" + settings, "--server.address=" + host,
                            "--kadmos.peer.bind-host=" + host, "--kadmos.peer.seeds=" + seeds,
                            "--kadmos.storage.high-watermark=100%")));
        }
    }

    private static SSLContext trusting(Path caFile) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(caFile)) {
            store.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    public List<ProcessNode> nodes() {
        return List.copyOf(nodes);
    }

    public URI url(int node) {
        return URI.create("https://" + nodes.get(node).address().replace(HOSTS.getFirst(), HOSTS.get(node)));
    }

    /** The variables of {@code admin.env}. */
    public Map<String, String> environment() {
        String urls = IntStream.range(0, nodes.size()).mapToObj(node -> url(node).toString())
                .collect(Collectors.joining(","));
        return Map.of("KADMOS_URL", urls, "KADMOS_CA_FILE", caFile.toString(), "KADMOS_TOKEN", token);
    }

    public KadmosClient client() {
        return KadmosClient.builder(url(0).toString(), url(1).toString(), url(2).toString()).sslContext(tls)
                .token(() -> token).retryFor(TIMEOUT).build();
    }

    /** A proxy that takes plain HTTP, so that its script can read the requests. */
    public FaultyProxy proxy(int node) throws IOException {
        return new FaultyProxy(() -> {
            Socket socket = tls.getSocketFactory().createSocket(url(node).getHost(), url(node).getPort());
            socket.setTcpNoDelay(true);
            return socket;
        });
    }

    /** Waits until every slot keeps its majority without the node. */
    public void awaitSafeToStop(int node) {
        HttpRequest check = HttpRequest.newBuilder(url(node).resolve("/cluster/stop-check")).timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token).build();
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            await().atMost(TIMEOUT).untilAsserted(
                    () -> assertThat(http.send(check, BodyHandlers.ofString()).body()).contains("\"safe\":true"));
        }
    }

    @Override
    public void close() {
        nodes.forEach(ProcessNode::kill);
    }
}
