package io.kadmos.training;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/**
 * Runs a temporary cluster of three nodes on loopback under load. A single node would not do, because it uses neither
 * the network nor the cipher. The nodes have tokens and HTTPS, as from {@code kadmos init}, except that the last one
 * serves plain HTTP, so that the cache fits both.
 */
public final class TrainingCluster {

    private static final int NODES = 3;

    private TrainingCluster() {}

    /** The HTTP ports of one node. */
    record Ports(int client, int management, boolean hasTls) {

        String clientUrl() {
            return (hasTls ? "https" : "http") + "://127.0.0.1:" + client;
        }

        String managementUrl() {
            return "http://127.0.0.1:" + management;
        }
    }

    /** Starts each node by passing its command line to {@code startNode}, and sends the load. Stops no node. */
    public static void run(Consumer<String[]> startNode) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("kadmos-training-");
        SpringApplication.getShutdownHandlers().add(() -> FileSystemUtils.deleteRecursively(directory.toFile()));
        String secret = UUID.randomUUID().toString();
        TrainingCredentials credentials = TrainingCredentials.writeTo(directory);
        List<DatagramSocket> reserved = new ArrayList<>();
        while (reserved.size() < NODES) {
            reserved.add(new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1")));
        }
        List<Integer> peers = reserved.stream().map(DatagramSocket::getLocalPort).toList();
        List<Ports> cluster = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            boolean hasTls = i < NODES - 1;
            String[] arguments = Stream
                    .concat(arguments(peers.get(i), peers, directory, secret), security(hasTls, credentials))
                    .toArray(String[]::new);
            Environment node = start(() -> startNode.accept(arguments), reserved.get(i));
            cluster.add(new Ports(node.getRequiredProperty("local.server.port", Integer.class),
                    node.getRequiredProperty("local.management.port", Integer.class), hasTls));
        }
        new TrainingLoad(cluster, credentials).run();
    }

    /**
     * Starts a node, and returns its environment. Another program can take a free port at any time, so the node chooses
     * its own HTTP ports. Its UDP port must be known to the other nodes, and stays reserved until its beans exist.
     */
    private static Environment start(Runnable node, DatagramSocket reserved) {
        CompletableFuture<Environment> environment = new CompletableFuture<>();
        SpringApplication.withHook(_ -> new SpringApplicationRunListener() {

            @Override
            public void contextLoaded(ConfigurableApplicationContext context) {
                reserved.close();
                environment.complete(context.getEnvironment());
            }
        }, node);
        return environment.resultNow();
    }

    private static Stream<String> security(boolean hasTls, TrainingCredentials credentials) {
        Stream<String> tokens = Stream.of("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + credentials.tokensFile());
        Stream<String> tls = Stream.of("--server.ssl.bundle=web", "--spring.ssl.bundle.pem.web.reload-on-update=true",
                "--spring.ssl.bundle.pem.web.keystore.certificate=" + credentials.tlsFile(),
                "--spring.ssl.bundle.pem.web.keystore.private-key=" + credentials.tlsFile());
        return hasTls ? Stream.concat(tokens, tls) : tokens;
    }

    private static Stream<String> arguments(int node, List<Integer> cluster, Path directory, String secret) {
        return Stream.of(
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.server.address=127.0.0.1",
                "--management.server.port=0",
                "--kadmos.node.name=" + name(node),
                "--kadmos.node.data-dir=" + directory.resolve(name(node)),
                "--kadmos.node.stop-delay=0s",
                "--kadmos.cluster.name=training",
                "--kadmos.cluster.secret=" + secret,
                "--kadmos.cluster.keyring-dir=",
                "--kadmos.cluster.initial-members="
                        + cluster.stream().map(TrainingCluster::name).collect(Collectors.joining(",")),
                "--kadmos.peer.bind-host=127.0.0.1",
                "--kadmos.peer.advertised-host=127.0.0.1",
                "--kadmos.peer.port=" + node,
                "--kadmos.peer.seeds="
                        + cluster.stream().map(each -> "127.0.0.1:" + each).collect(Collectors.joining(",")),
                "--kadmos.storage.high-watermark=100%",
                "--kadmos.http.request-deadline=30s",
                "--kadmos.limits.heap-share=" + 100 / NODES + "%");
    }

    private static String name(int peerPort) {
        return "node-" + peerPort;
    }
}
