package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the expensive requests that one node completes while something other than load delays them. The arguments
 * are the stores, the {@link Cause causes}, the rounds and their seconds:
 * {@code kadmos-released,kadmos-uncached slow-syncs,far-pages 3 20}. Needs {@code src/benchmark/ordinary-network}.
 */
public final class DelayBenchmark {

    private static final List<String> JAVA = List.of("-Xmx512m");
    private static final int THIRD = 2;
    private static final int KEYS = 16;
    private static final int SYNC_MILLIS = 50;
    private static final int READ_MILLIS = 30;
    private static final Duration FAR = Duration.ofMillis(300);
    private static final int OK = 200;

    /** What is slow. The requests are short pages with a limit of 1,000, unless the description names others. */
    enum Cause {
        /** Each sync takes 50 ms, and the requests are transactions of 16 keys. */
        SLOW_SYNCS,
        /** Each read of a table takes 30 ms. */
        SLOW_READS,
        /** The third node is 300 ms away. */
        FAR_PAGES,
        /** The same, and the requests are snapshots. */
        FAR_SNAPSHOTS,
        /** Only the third node has slow syncs and reads. */
        SLOW_THIRD,
        /** The third node stops when the first round begins. */
        FROZEN_THIRD,
        /** The third node is killed when the first round begins. */
        DEAD_THIRD
    }

    private final Store store;
    private final Cause cause;
    private final Nodes nodes;
    private final AtomicInteger sent = new AtomicInteger();
    private final List<Double> rates = new ArrayList<>();
    private final LongAdder failures = new LongAdder();

    private DelayBenchmark(Store store, Cause cause, SlowDisk disk) throws IOException, InterruptedException {
        this.store = store;
        this.cause = cause;
        this.nodes = Nodes.start(store, (places, node, java) -> disk.slowing(store.command(places, node, java), 0,
                cause == Cause.SLOW_SYNCS ? SYNC_MILLIS : 0), 3, JAVA, Files.createTempDirectory("kadmos-benchmark"));
    }

    /** Prints each round, and then the median rate and all failures. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (SlowDisk disk = SlowDisk.compile()) {
            for (Cause cause : LoadOptions.named(Cause.class, arguments[1])) {
                List<DelayBenchmark> clusters = new ArrayList<>();
                try {
                    for (Store store : LoadOptions.named(Store.class, arguments[0])) {
                        clusters.add(new DelayBenchmark(store, cause, disk));
                    }
                    compare(clusters, disk, Integer.parseInt(arguments[2]),
                            Duration.ofSeconds(Long.parseLong(arguments[3])));
                } finally {
                    for (DelayBenchmark each : clusters) {
                        each.nodes.close();
                    }
                }
            }
        }
    }

    private static void compare(List<DelayBenchmark> clusters, SlowDisk disk, int rounds, Duration duration)
            throws IOException, InterruptedException {
        try (Network network = new Network(clusters.getFirst().nodes.peerPorts())) {
            for (DelayBenchmark each : clusters) {
                each.prepare(disk, network);
            }
            for (int round = 0; round < rounds; round++) {
                for (DelayBenchmark each : clusters) {
                    each.measure(duration);
                }
            }
        }
        clusters.forEach(each -> each.print("median",
                each.rates.stream().sorted().toList().get(each.rates.size() / 2)));
    }

    /** The restart empties the caches, and makes the nodes forget their short round trips. */
    private void prepare(SlowDisk disk, Network network) throws IOException, InterruptedException {
        if (cause == Cause.SLOW_SYNCS) {
            return;
        }
        new BulkWriter(nodes.ports()).put(prefixes() * KEYS, i -> "p/" + i / KEYS + "/" + i % KEYS);
        if (cause == Cause.FROZEN_THIRD || cause == Cause.DEAD_THIRD) {
            return;
        }
        if (cause == Cause.FAR_PAGES || cause == Cause.FAR_SNAPSHOTS) {
            for (int near : nodes.peerPorts().subList(0, THIRD)) {
                network.delayBetween(near, nodes.peerPorts().get(THIRD), FAR);
            }
        }
        nodes.restartAll((places, node, java) -> {
            boolean isSlowThird = cause == Cause.SLOW_THIRD && node == THIRD;
            return disk.slowing(store.command(places, node, java),
                    isSlowThird || cause == Cause.SLOW_READS ? READ_MILLIS : 0,
                    isSlowThird ? SYNC_MILLIS : 0);
        }, JAVA);
    }

    /** Slow reads need more keys than the rounds load into the caches. */
    private int prefixes() {
        return cause == Cause.SLOW_READS || cause == Cause.SLOW_THIRD ? 3_000 : 100;
    }

    private void measure(Duration duration) throws IOException, InterruptedException {
        if (rates.isEmpty() && cause == Cause.FROZEN_THIRD) {
            nodes.suspendLast();
        } else if (rates.isEmpty() && cause == Cause.DEAD_THIRD) {
            nodes.killLast();
        }
        long startNanos = System.nanoTime();
        LongAdder successes = new LongAdder();
        Load.sideBySide(cause == Cause.SLOW_SYNCS ? 32 : 12, connection -> () -> {
            try (Client client = new Client(nodes.ports().getFirst())) {
                while (System.nanoTime() - startNanos < duration.toNanos()) {
                    (client.ask(request(connection)).status() == OK ? successes : failures).increment();
                }
            }
            return true;
        });
        rates.add(successes.sum() * 1e9 / (System.nanoTime() - startNanos));
        print("round " + rates.size(), rates.getLast());
    }

    private Store.Request request(int connection) {
        String page = "/kv/?values&prefix=p/" + sent.getAndIncrement() % prefixes() + "/";
        return switch (cause) {
            case SLOW_SYNCS -> ExpensiveWork.post("/txn",
                    IntStream.range(0, KEYS)
                            .mapToObj(i -> "{\"put\":\"t/" + connection + "/" + i + "\",\"text\":\"x\"}")
                            .collect(Collectors.joining(",", "{\"then\":[", "]}")));
            case FAR_SNAPSHOTS -> new Store.Request("GET", page + "&consistency=snapshot", new byte[0]);
            default -> new Store.Request("GET", page + "&limit=1000", new byte[0]);
        };
    }

    private void print(String label, double rate) {
        System.out.printf(Locale.ROOT, "%s, %s, %s: %.1f per second, %d failed so far%n", label, cause, store.label(),
                rate, failures.sum());
    }
}
