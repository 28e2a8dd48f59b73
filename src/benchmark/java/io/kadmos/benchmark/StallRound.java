package io.kadmos.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** One freeze of one node. Each measurement has its own client, which knows nothing of the freeze. */
final class StallRound implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int MAX_WRITE_ATTEMPTS = 60;

    private final Nodes nodes;
    private final int victim;
    private final StallClient commandLine;
    /** The port of the node that freezes comes first. */
    private final List<Integer> ports;
    private final ServiceAddress service;
    private final String prefix = UUID.randomUUID() + "/";
    private final String watched = prefix + "watched/";
    private final List<ClientProcess> clients = new ArrayList<>();
    private final List<Callable<Stall>> measurements = new ArrayList<>();

    /** The time until a call has succeeded or failed. */
    record Stall(String name, double seconds, boolean hasSucceeded) {}

    StallRound(Nodes nodes, int victim, StallClient commandLine) throws IOException {
        this.nodes = nodes;
        this.victim = victim;
        this.commandLine = commandLine;
        this.ports = new ArrayList<>(nodes.ports());
        Collections.rotate(ports, -victim);
        this.service = new ServiceAddress(ports.getFirst());
    }

    /** Adds the calls and mirrors of a library, each in a process that is already connected. */
    void addLibrary(StallClient library) throws IOException {
        for (String call : List.of("get KEY", "put KEY value", "delete KEY", "lock KEY.lock 15 0")) {
            String method = call.substring(0, call.indexOf(' '));
            String key = prefix + library + method;
            ClientProcess driver = startDriver(library, ports, "put " + key + " old");
            measurements.add(() -> time(method + ", " + library, () -> driver.call(call.replace("KEY", key))));
        }
        for (List<Integer> urls : List.of(ports, List.of(service.port()))) {
            ClientProcess driver = startDriver(library, urls, "mirror " + watched);
            measurements.add(() -> time(streamName(urls, library), () -> driver.call("await " + watched + "after v")));
        }
    }

    private ClientProcess startDriver(StallClient library, List<Integer> urls, String firstCall) throws IOException {
        ClientProcess driver = library.start(urls);
        clients.add(driver);
        if (!driver.call(firstCall)) {
            throw new IOException(library + " has failed on a healthy cluster: " + firstCall);
        }
        return driver;
    }

    /** Adds watches of the command line. With several URLs, etcdctl might not watch through the node that freezes. */
    void addWatches() throws IOException, InterruptedException {
        boolean isEtcd = commandLine == StallClient.ETCDCTL;
        List<Integer> oneUrl = List.of(service.port());
        for (List<Integer> urls : isEtcd ? List.of(oneUrl) : List.of(oneUrl, ports)) {
            ClientProcess watch = isEtcd
                    ? commandLine.start(urls, "watch", "--prefix", watched)
                    : commandLine.start(urls, "watch", watched);
            clients.add(watch);
            while (!watch.hasOutput() && watch.process().isAlive()) {
                write(watched + "before");
                Thread.sleep(POLL_INTERVAL);
            }
            measurements.add(() -> time(streamName(urls, commandLine), () -> watch.awaitLine(watched + "after")));
        }
    }

    private static String streamName(List<Integer> urls, StallClient client) {
        return (urls.size() == 1 ? "stream with one URL, " : "stream, ") + client;
    }

    /** Freezes the node just after a change, which is the worst moment for a stream, and takes all measurements. */
    List<Stall> run() throws Exception {
        write(prefix + "get");
        write(prefix + "delete");
        List<Stall> stalls = new ArrayList<>(List.of(command("get without a fault", "get", prefix + "get").call()));
        List<Callable<Stall>> commands = List.of(command("get", "get", prefix + "get"),
                command("put", "put", prefix + "put", "v"),
                command("delete", commandLine == StallClient.ETCDCTL ? "del" : "delete", prefix + "delete"));
        write(watched + "before");
        Thread.sleep(POLL_INTERVAL);
        nodes.signal(victim, "STOP");
        service.sendNewConnectionsTo(ports.getLast());
        // The commands of etcd must all meet its election. Those of Kadmos take turns, so that one JVM starts at a time.
        try (ExecutorService threads = Executors.newCachedThreadPool();
                ExecutorService turns = Executors.newSingleThreadExecutor()) {
            List<Future<Stall>> results = new ArrayList<>();
            measurements.forEach(measurement -> results.add(threads.submit(measurement)));
            commands.forEach(
                    command -> results.add((commandLine == StallClient.ETCDCTL ? threads : turns).submit(command)));
            write(watched + "after");
            for (Future<Stall> result : results) {
                stalls.add(result.get());
            }
        } finally {
            nodes.signal(victim, "CONT");
        }
        return stalls;
    }

    private Callable<Stall> command(String name, String... arguments) {
        return () -> time(name + ", " + commandLine,
                () -> commandLine.start(ports, arguments).process().waitFor() == 0);
    }

    private static Stall time(String name, Callable<Boolean> call) throws Exception {
        long startNanos = System.nanoTime();
        boolean hasSucceeded = call.call();
        return new Stall(name, (System.nanoTime() - startNanos) / 1e9, hasSucceeded);
    }

    /** Writes through a node that does not freeze, and retries during an election. */
    private void write(String key) throws IOException, InterruptedException {
        Store store = commandLine == StallClient.ETCDCTL ? Store.ETCD : Store.KADMOS;
        Store.Request put = store.put(key, "v".getBytes(UTF_8));
        for (int attempt = 0; attempt < MAX_WRITE_ATTEMPTS; attempt++) {
            try (Client client = new Client(ports.getLast())) {
                if (client.ask(put.method(), put.path(), put.body()).status() < HttpURLConnection.HTTP_MULT_CHOICE) {
                    return;
                }
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new IOException("the cluster does not accept a write of " + key);
    }

    @Override
    public void close() throws IOException {
        clients.forEach(ClientProcess::close);
        service.close();
    }
}
