package io.kadmos.benchmark;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A local cluster with one process per node, or one for all. Closing it deletes the nodes' data and keeps their logs.
 */
final class Nodes implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 50;
    private static final int OK = 200;
    private static final Path LOGS = Path.of("target", "benchmark-logs");

    private final Store store;
    private final Launcher launcher;
    private final Path logs;
    private volatile Store.Places places;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    /** Creates the command line that starts a node. */
    @FunctionalInterface
    interface Launcher {

        List<String> command(Store.Places places, int node, List<String> java);
    }

    private Nodes(Store store, Launcher launcher, Store.Places places, Path logs) {
        this.launcher = launcher;
        this.logs = logs;
        this.store = store;
        this.places = places;
    }

    /** Starts {@code count} nodes concurrently, and returns when all are ready. */
    static Nodes start(Store store, int count, List<String> java) throws IOException, InterruptedException {
        return start(store, count, java, Files.createTempDirectory("kadmos-benchmark"));
    }

    /** Like the other {@code start}, with the data directories {@code node-0} and so on in a given directory. */
    static Nodes start(Store store, int count, List<String> java, Path directory)
            throws IOException, InterruptedException {
        return start(store, store::command, count, java, directory);
    }

    /** Like the other {@code start}, with command lines that differ from those of the store. */
    static Nodes start(Store store, Launcher launcher, int count, List<String> java, Path directory)
            throws IOException, InterruptedException {
        List<Integer> ports = freePorts(count * 3);
        Path logs = Files.createDirectories(LOGS.resolve(directory.getFileName()));
        System.out.println("logs in " + logs);
        Nodes started = new Nodes(store, launcher, new Store.Places(directory, ports.subList(0, count),
                ports.subList(count, 2 * count), ports.subList(2 * count, 3 * count)), logs);
        try {
            List<List<String>> commands = IntStream.range(0, count)
                    .mapToObj(i -> store.atBootstrap(launcher.command(started.places, i, java))).toList();
            for (List<String> command : store == Store.KADMOS_ONE_JVM ? List.of(OneJvm.command(commands)) : commands) {
                started.launch(command);
            }
            started.awaitReady();
            if (store == Store.KADMOS_UPGRADED) {
                started.restartAll(launcher, java);
            }
        } catch (IOException | InterruptedException e) {
            started.killAll();
            throw e;
        }
        return started;
    }

    /** Starts one more Kadmos node, which is not an initial member, and returns when it is ready. */
    void join(List<String> java) throws IOException, InterruptedException {
        List<Integer> ports = freePorts(3);
        places = new Store.Places(places.directory(), append(places.clients(), ports.get(0)),
                append(places.peers(), ports.get(1)), append(places.management(), ports.get(2)));
        launch(launcher.command(places, processes.size(), java).stream()
                .filter(argument -> !argument.startsWith("--kadmos.cluster.initial-members=")).toList());
        awaitReady(processes.getLast(), store.health(places, processes.size() - 1));
    }

    private static List<Integer> append(List<Integer> ports, int port) {
        return Stream.concat(ports.stream(), Stream.of(port)).toList();
    }

    private void launch(List<String> command) throws IOException {
        File log = logs.resolve("node-" + processes.size() + ".log").toFile();
        processes.add(new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log)).start());
    }

    Store.Places places() {
        return places;
    }

    /** The client ports. */
    List<Integer> ports() {
        return places.clients();
    }

    /** The management ports, which serve the metrics. */
    List<Integer> managementPorts() {
        return places.management();
    }

    List<Integer> peerPorts() {
        return places.peers();
    }

    List<Long> pids() {
        return processes.stream().filter(Process::isAlive).map(Process::pid).toList();
    }

    /** Kills the last node without a graceful shutdown. */
    void killLast() {
        kill(processes.size() - 1);
    }

    /** Kills the last node, and deletes its data directory. */
    void killAndEmptyLast() throws IOException {
        processes.getLast().destroyForcibly().onExit().join();
        delete(places.data(processes.size() - 1));
    }

    void kill(int node) {
        processes.get(node).destroyForcibly();
    }

    /** Stops the last node with SIGSTOP. Its sockets stay open, but it responds to nothing. */
    void suspendLast() throws IOException, InterruptedException {
        signal(processes.size() - 1, "STOP");
    }

    /** Sends a signal, such as STOP or CONT. */
    void signal(int node, String name) throws IOException, InterruptedException {
        long pid = processes.get(node).pid();
        if (new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).inheritIO().start().waitFor() != 0) {
            throw new IOException("the process " + pid + " did not get SIG" + name);
        }
    }

    /** Starts the last node again after it was killed, and returns when it is ready. */
    void restartLast(List<String> java) throws IOException, InterruptedException {
        restartLast(launcher, java);
    }

    /** Like the other {@code restartLast}, with another command line. */
    void restartLast(Launcher other, List<String> java) throws IOException, InterruptedException {
        processes.removeLast().waitFor();
        launch(other.command(places, processes.size(), java));
        awaitReady();
    }

    /** Kills all nodes, starts them again with other command lines, and returns when they are ready. */
    void restartAll(Launcher other, List<String> java) throws IOException, InterruptedException {
        killAll();
        processes.clear();
        for (int i = 0; i < places.peers().size(); i++) {
            launch(other.command(places, i, java));
        }
        awaitReady();
    }

    /** The resident memory of a process, and its open files and sockets. */
    record Footprint(long mebibytes, long handles) {

        @Override
        public String toString() {
            return mebibytes + " MiB, " + handles + " handles";
        }
    }

    /** The first node's current memory use and its open files and sockets, as reported by Linux. */
    Footprint footprint() throws IOException {
        Path process = Path.of("/proc", pids().getFirst().toString());
        long kibibytes = Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith("VmRSS")).mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
        try (Stream<Path> handles = Files.list(process.resolve("fd"))) {
            return new Footprint(kibibytes >> 10, handles.count());
        }
    }

    /** Kills all nodes and waits until they have exited. */
    void killAll() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Override
    public void close() throws IOException {
        places.clients().forEach(GrpcConnection::disconnect);
        killAll();
        delete(places.directory());
    }

    /** Deletes a directory with its contents. */
    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    void awaitReady() throws IOException, InterruptedException {
        for (int node = 0; node < places.clients().size(); node++) {
            awaitReady(processes.get(store == Store.KADMOS_ONE_JVM ? 0 : node), store.health(places, node));
        }
    }

    /** Polls a URL of a process until it returns 200. */
    static void awaitReady(Process process, String health) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!isReady(health)) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                throw new IOException(health + " does not become ready; the logs of nodes are in " + LOGS);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static boolean isReady(String health) {
        try {
            HttpURLConnection probe = (HttpURLConnection) URI.create(health).toURL().openConnection();
            return probe.getResponseCode() == OK;
        } catch (IOException _) { // not listening yet
            return false;
        }
    }

    static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> taken = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                taken.add(new ServerSocket(0));
            }
            return taken.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket each : taken) {
                each.close();
            }
        }
    }
}
