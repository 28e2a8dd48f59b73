package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Moves the data of etcd with {@code etcdctl}, as its manual says. */
record EtcdOperator(LoadOptions options, Path files) implements MoveBenchmark.Operator {

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final int MAX_ATTEMPTS = 300;

    /** Without an earlier backup, a temporary cluster is filled and backed up first. */
    @Override
    public Nodes startForRestore() throws IOException, InterruptedException {
        if (!Files.exists(Path.of(snapshot()))) {
            try (Nodes source = Nodes.start(Store.ETCD, 3, List.of())) {
                MoveBenchmark.fill(source, options);
                backUp(source);
            }
        }
        Nodes nodes = Nodes.start(Store.ETCD, 3, List.of());
        nodes.killAll();
        return nodes;
    }

    /** Each member restores the snapshot into its directory, all at the same time, and then starts. */
    @Override
    public void restore(Nodes nodes) throws IOException, InterruptedException {
        Load.sideBySide(nodes.ports().size(), node -> () -> {
            List<String> command = Store.ETCD.command(nodes.places(), node, List.of());
            Nodes.delete(nodes.places().data(node));
            return MoveBenchmark.execute(Stream.concat(Stream.of("etcdctl", "snapshot", "restore", snapshot()),
                    Stream.of("--name", "--data-dir", "--initial-cluster", "--initial-advertise-peer-urls")
                            .map(option -> option + "=" + command.get(command.indexOf(option) + 1)))
                    .toList());
        });
        nodes.restartAll(Store.ETCD::command, List.of());
    }

    @Override
    public void backUp(Nodes nodes) throws IOException, InterruptedException {
        etcdctl(nodes.ports().getFirst(), "snapshot", "save", snapshot());
    }

    /** Registers the new member. This is not timed, because it only waits for an election and for fixed timeouts. */
    @Override
    public void prepareReplacement(Nodes nodes) throws IOException, InterruptedException {
        nodes.killAndEmptyLast();
        int port = nodes.ports().getFirst();
        String peer = "http://127.0.0.1:" + nodes.peerPorts().getLast();
        String member = etcdctl(port, "member", "list").lines().filter(line -> line.contains(peer)).findFirst()
                .orElseThrow().split(",", 2)[0];
        etcdctl(port, "member", "remove", member);
        etcdctl(port, "member", "add", "node-2", "--peer-urls=" + peer);
    }

    /** A linearizable read through the new member shows that it has caught up. */
    @Override
    public void replace(Nodes nodes) throws IOException, InterruptedException {
        nodes.restartLast((places, node, java) -> Stream.concat(Store.ETCD.command(places, node, java).stream(),
                Stream.of("--initial-cluster-state=existing")).toList(), List.of());
        etcdctl(nodes.ports().getLast(), "get", Session.name(0), "--keys-only");
    }

    private String snapshot() {
        return files.resolve("etcd.db").toString();
    }

    /** Repeats a command that fails, because etcd refuses changes of its members for some seconds after a failure. */
    private static String etcdctl(int port, String... arguments) throws IOException, InterruptedException {
        for (int attempt = 1;; attempt++) {
            try {
                return MoveBenchmark.execute(Stream
                        .concat(Stream.of("etcdctl", "--endpoints=127.0.0.1:" + port), Stream.of(arguments)).toList());
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(RETRY_PAUSE);
            }
        }
    }
}
