package io.kadmos.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Compares an aged cluster of three nodes with a new one. The arguments are the stores, as in
 * {@code kadmos-released,kadmos-uncached}, the kind of history, the number of keys, the minutes to wait after that
 * history, and options for the nodes' JVMs. The stores run side by side, so that they meet the same conditions.
 */
public final class AgingBenchmark {

    private static final int FIRST_OPTION = 4;
    private static final int LIVE_KEYS = 10;
    private static final int WARM_UP_LISTINGS = 200;
    private static final int REPEATS = 3;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final Duration UNTIL_SUSPECTED = Duration.ofSeconds(15);
    private static final String LISTING = "/kv/?prefix=q/";
    private static final String LINES = "application/x-ndjson";

    private final Store store;
    private final Nodes nodes;
    private final int keys;
    private final Duration wait;

    private enum History {
        /** Keys are created and deleted. */
        DELETED,
        /** The same, followed by one listing. */
        LISTED,
        /** Keys are created and deleted, and the nodes then restart with the jar of this build. */
        UPGRADED,
        /** A node joins, and another is drained. */
        MOVED
    }

    @FunctionalInterface
    private interface Step {

        void run() throws IOException, InterruptedException;
    }

    private AgingBenchmark(Store store, Nodes nodes, int keys, Duration wait) {
        this.store = store;
        this.nodes = nodes;
        this.keys = keys;
        this.wait = wait;
    }

    /** Prints one line for each store and step. */
    public static void main(String[] arguments) throws InterruptedException {
        String[] stores = arguments[0].toUpperCase(Locale.ROOT).replace('-', '_').split(",", -1);
        History history = History.valueOf(arguments[1].toUpperCase(Locale.ROOT));
        List<String> java = List.of(arguments).subList(FIRST_OPTION, arguments.length);
        Load.sideBySide(stores.length, i -> () -> {
            Store store = Store.valueOf(stores[i]);
            try (Nodes nodes = Nodes.start(store, 3, java)) {
                AgingBenchmark benchmark = new AgingBenchmark(store, nodes, Integer.parseInt(arguments[2]),
                        Duration.ofMinutes(Long.parseLong(arguments[3])));
                if (history == History.MOVED) {
                    benchmark.afterMoves(java);
                } else {
                    benchmark.afterDeletes(history, java);
                }
            }
            return store;
        });
    }

    private void afterDeletes(History history, List<String> java) throws IOException, InterruptedException {
        BulkWriter writer = new BulkWriter(nodes.ports(), 3);
        writer.put(LIVE_KEYS, i -> "q/live-" + i);
        measure("warm-up", WARM_UP_LISTINGS, this::list);
        measureReads("new");
        measure("creating and deleting", 1, () -> {
            writer.put(keys, i -> "q/gone-" + i);
            writer.delete(keys, i -> "q/gone-" + i);
        });
        if (history == History.LISTED) {
            measure("earlier listing", 1, this::list);
        } else if (history == History.UPGRADED) {
            idle(2);
            measureReads("before the upgrade");
            nodes.restartAll(Store.KADMOS_UNCACHED::command, java);
            measure("warm-up", WARM_UP_LISTINGS, () -> read(LISTING + "live", LINES, LIVE_KEYS));
        }
        idle(wait.toMinutes());
        measure("aged, first listing", 1, this::list);
        measureReads("aged");
    }

    private void idle(long minutes) throws InterruptedException {
        for (int minute = 1; minute <= minutes; minute++) {
            measure("idle minute " + minute, 1, () -> Thread.sleep(Duration.ofMinutes(1)));
        }
    }

    private void measureReads(String age) throws InterruptedException {
        measure(age + ", listing", REPEATS, this::list);
        measure(age + ", root folder", REPEATS, () -> read("/kv/?prefix=&delimiter=/", LINES, 1));
        measure(age + ", mirror", REPEATS, () -> read(LISTING + "&follow&initial", "text/event-stream", LIVE_KEYS));
        measure(age + ", WebDAV PUT", REPEATS, this::putFile);
    }

    private void afterMoves(List<String> java) throws IOException, InterruptedException {
        new BulkWriter(nodes.ports()).put(keys, i -> "q/live-" + i);
        listWithOneNodeDown("new");
        nodes.restartLast(java);
        JoinBenchmark.join(nodes, java);
        Departure.of(nodes.ports().get(1));
        nodes.kill(1);
        Thread.sleep(wait);
        listWithOneNodeDown("aged");
    }

    private void listWithOneNodeDown(String age) throws IOException, InterruptedException {
        nodes.killLast();
        Thread.sleep(UNTIL_SUSPECTED);
        double before = acceptRounds();
        measure(age + ", listing with one node down", 1, () -> read(LISTING, LINES, keys));
        System.out.printf("%s, %s: %.0f Paxos writes%n", store.label(), age, acceptRounds() - before);
    }

    private double acceptRounds() throws IOException {
        return Metrics.of(nodes.managementPorts().getFirst()).sum("kadmos_paxos_rounds_total", "phase=\"accept\"");
    }

    /** A failed request is a result too, because a cluster can be too slow for its deadlines. */
    private void measure(String name, int repeats, Step step) throws InterruptedException {
        CpuTime before = CpuTime.of(nodes.pids());
        long beganNanos = System.nanoTime();
        try {
            for (int i = 0; i < repeats; i++) {
                step.run();
            }
        } catch (IOException e) {
            System.out.printf("%s, %s: failed: %s%n", store.label(), name, e.getMessage());
            return;
        }
        double unit = repeats * NANOS_PER_MILLI;
        double millis = (System.nanoTime() - beganNanos) / unit;
        CpuTime used = CpuTime.of(nodes.pids()).since(before);
        System.out.printf("%s, %s: %.0f ms, CPU ms %.0f without the JIT, in all %s%n", store.label(), name, millis,
                used.nanosWithoutJit() / unit, used.describe(unit));
    }

    private void list() throws IOException {
        read(LISTING, LINES, LIVE_KEYS);
    }

    private void read(String target, String type, int expected) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI
                .create("http://127.0.0.1:" + nodes.ports().getFirst() + target).toURL().openConnection();
        connection.setRequestProperty("Accept", type);
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
            long found = lines.lines().takeWhile(line -> !line.equals("event: synced"))
                    .filter(line -> line.contains("\"q/live") || line.contains("\"q/\"")).distinct().count();
            if (found != expected) {
                throw new IOException(target + " has " + found + " entries instead of " + expected);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            connection.disconnect();
        }
    }

    /** The node lists the folder to check that it exists. */
    private void putFile() throws IOException {
        try (Client client = new Client(nodes.ports().getFirst())) {
            int status = client.ask("PUT", "/dav/q/live-0", new byte[1]).status();
            if (status >= HttpURLConnection.HTTP_MULT_CHOICE) {
                throw new IOException("status " + status);
            }
        }
    }
}
