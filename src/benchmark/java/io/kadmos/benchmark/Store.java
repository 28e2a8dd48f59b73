package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.kadmos.benchmark.Client.Answer;

/** A store to benchmark: how to start its nodes, and how clients put and get a value. */
enum Store {

    /** The jar of this build, with its AOT cache. */
    KADMOS("Kadmos") {
        @Override
        List<String> command(Places places, int node, List<String> java) {
            String cache = "-XX:AOTCache=" + Path.of(JAR).resolveSibling("kadmos.aot");
            return KADMOS_UNCACHED.command(places, node,
                    Stream.concat(Stream.of("-XX:AOTMode=on", cache), java.stream()).toList());
        }
    },

    /** The jar of this build alone. */
    KADMOS_UNCACHED("Kadmos without AOT cache") {
        @Override
        List<String> command(Places places, int node, List<String> java) {
            List<String> command = new ArrayList<>(List.of(JAVA, "@src/main/jvm.options", "-Xmx256m"));
            command.addAll(java);
            command.addAll(List.of("-jar", JAR));
            Map.of("kadmos.node.name", "node-" + node, "kadmos.node.data-dir", places.data(node), "server.port",
                    places.clients().get(node), "management.server.port", places.management().get(node),
                    "kadmos.peer.port", places.peers().get(node), "kadmos.peer.bind-host", "127.0.0.1",
                    "kadmos.peer.seeds", places.all((i, port) -> "127.0.0.1:" + port),
                    "kadmos.cluster.initial-members", places.all((i, port) -> "node-" + i),
                    "kadmos.cluster.secret", "only for this benchmark")
                    .forEach((name, value) -> command.add("--" + name + "=" + value));
            return command;
        }
    },

    /** The jar of this build alone, with all nodes in {@link OneJvm one process}. */
    KADMOS_ONE_JVM("Kadmos in one JVM") {
        @Override
        List<String> command(Places places, int node, List<String> java) {
            return KADMOS_UNCACHED.command(places, node, java);
        }
    },

    /** The jar of an earlier version alone, which the property {@code released.jar} names. */
    KADMOS_RELEASED("an earlier Kadmos") {
        @Override
        List<String> command(Places places, int node, List<String> java) {
            return withReleasedJar(KADMOS_UNCACHED.command(places, node, java));
        }
    },

    /** The jar of this build alone, in a cluster that the earlier version has bootstrapped. */
    KADMOS_UPGRADED("an upgraded Kadmos") {
        @Override
        List<String> command(Places places, int node, List<String> java) {
            return KADMOS_UNCACHED.command(places, node, java);
        }

        @Override
        List<String> atBootstrap(List<String> command) {
            return withReleasedJar(command);
        }
    },
    /** The {@code etcd} executable on the PATH, accessed through its JSON gateway. */
    ETCD("etcd") {
        @Override
        List<String> command(Places places, int node, List<String> java) {
            String client = "http://127.0.0.1:" + places.clients().get(node);
            String peer = "http://127.0.0.1:" + places.peers().get(node);
            return List.of("etcd", "--name", "node-" + node, "--data-dir", places.data(node).toString(),
                    "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
                    "--initial-advertise-peer-urls", peer, "--initial-cluster",
                    places.all((i, port) -> "node-" + i + "=http://127.0.0.1:" + port), "--log-level", "warn",
                    "--logger", "zap", "--quota-backend-bytes", Long.toString(8L << 30),
                    "--listen-metrics-urls=http://127.0.0.1:" + places.management().get(node));
        }

        @Override
        String health(Places places, int node) {
            return "http://127.0.0.1:" + places.management().get(node) + "/health";
        }

        @Override
        Request put(String key, byte[] value) {
            return ask("put", "{\"key\":\"" + base64(key.getBytes(StandardCharsets.US_ASCII)) + "\",\"value\":\""
                    + base64(value) + "\"}");
        }

        @Override
        Request get(String key) {
            return ask("range", "{\"key\":\"" + base64(key.getBytes(StandardCharsets.US_ASCII)) + "\"}");
        }

        @Override
        boolean holds(Answer reply, byte[] value) {
            return new String(reply.body(), StandardCharsets.US_ASCII).contains("\"value\":\"" + base64(value) + '"');
        }

        private static Request ask(String method, String json) {
            return new Request("POST", "/v3/kv/" + method, json.getBytes(StandardCharsets.US_ASCII));
        }

        private static String base64(byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        }
    },

    /** The same executable, accessed through gRPC. */
    ETCD_GRPC("etcd through gRPC") {
        @Override
        List<String> command(Places places, int node, List<String> java) {
            return ETCD.command(places, node, java);
        }

        @Override
        String health(Places places, int node) {
            return ETCD.health(places, node);
        }

        @Override
        Connection connect(int port) {
            return new GrpcConnection(port);
        }
    };

    static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    static final String JAR = System.getProperty("packaged.jar");

    private static final int OK = 200;

    private final String label;

    Store(String label) {
        this.label = label;
    }

    /** An HTTP request. */
    @SuppressWarnings("ArrayRecordComponent")
    record Request(String method, String path, byte[] body) {}

    /** The directory of a cluster and its ports, indexed by node. */
    record Places(Path directory, List<Integer> clients, List<Integer> peers, List<Integer> management) {

        Path data(int node) {
            return directory.resolve("node-" + node);
        }

        /** A comma-separated list with one entry for each node and its peer port. */
        String all(Word word) {
            return IntStream.range(0, peers.size()).mapToObj(i -> word.of(i, peers.get(i)))
                    .collect(Collectors.joining(","));
        }
    }

    /** Formats the entry of one node. */
    @FunctionalInterface
    interface Word {

        String of(int node, int port);
    }

    /** The command line that starts a node. */
    abstract List<String> command(Places places, int node, List<String> java);

    /** The command line of an initial member's first start. */
    List<String> atBootstrap(List<String> command) {
        return command;
    }

    private static List<String> withReleasedJar(List<String> command) {
        return command.stream().map(word -> word.equals(JAR) ? System.getProperty("released.jar") : word).toList();
    }

    /** The name in a chart. */
    String label() {
        return label;
    }

    boolean isKadmos() {
        return this != ETCD && this != ETCD_GRPC;
    }

    /** The health endpoint, which returns 200 when the node is ready. */
    String health(Places places, int node) {
        return "http://127.0.0.1:" + places.management().get(node) + "/actuator/health/readiness";
    }

    Connection connect(int port) throws IOException {
        return new Client(port);
    }

    Request put(String key, byte[] value) {
        return new Request("PUT", "/kv/" + key, value);
    }

    Request get(String key) {
        return new Request("GET", "/kv/" + key, new byte[0]);
    }

    /** Whether a response contains the value. */
    boolean holds(Answer reply, byte[] value) {
        return reply.status() == OK && Arrays.equals(reply.body(), value);
    }
}
