package io.kadmos.training;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.springframework.boot.SpringApplication;
import org.springframework.util.FileSystemUtils;

/**
 * Runs a temporary cluster of three nodes on loopback under load. A single node would not do, because it uses neither
 * the network nor the cipher.
 */
public final class TrainingCluster {

    private static final int NODES = 3;

    private TrainingCluster() {}

    /** The ports of one node. */
    record Ports(int client, int management, int peer) {}

    /** Starts each node by passing its command line to {@code startNode}, and sends the load. Stops no node. */
    public static void run(Consumer<String[]> startNode) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("kadmos-training-");
        SpringApplication.getShutdownHandlers().add(() -> FileSystemUtils.deleteRecursively(directory.toFile()));
        List<Ports> cluster = freePorts();
        String secret = UUID.randomUUID().toString();
        for (Ports node : cluster) {
            startNode.accept(arguments(node, cluster, directory, secret));
        }
        new TrainingLoad(cluster).run();
    }

    private static String[] arguments(Ports node, List<Ports> cluster, Path directory, String secret) {
        return new String[]{
                "--server.address=127.0.0.1",
                "--server.port=" + node.client(),
                "--management.server.address=127.0.0.1",
                "--management.server.port=" + node.management(),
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
                "--kadmos.peer.port=" + node.peer(),
                "--kadmos.peer.seeds="
                        + cluster.stream().map(each -> "127.0.0.1:" + each.peer()).collect(Collectors.joining(",")),
                "--kadmos.storage.high-watermark=100%",
                "--kadmos.http.request-deadline=30s",
                "--kadmos.limits.heap-share=" + 100 / NODES + "%"};
    }

    private static String name(Ports node) {
        return "node-" + node.peer();
    }

    /** Holds all sockets until the end, so that no port is returned twice. */
    private static List<Ports> freePorts() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        List<Closeable> sockets = new ArrayList<>();
        List<Ports> ports = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            ServerSocket client = new ServerSocket(0, 1, loopback);
            ServerSocket management = new ServerSocket(0, 1, loopback);
            DatagramSocket peer = new DatagramSocket(0, loopback);
            sockets.addAll(List.of(client, management, peer));
            ports.add(new Ports(client.getLocalPort(), management.getLocalPort(), peer.getLocalPort()));
        }
        for (Closeable socket : sockets) {
            socket.close();
        }
        return ports;
    }
}
