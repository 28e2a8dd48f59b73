package io.kadmos.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes and deletes keys in batches on new nodes, and counts the changes that each replica has missed. Then compares
 * the rate of batches with a healthy, a stopped and a dead third replica.
 */
public final class BulkBenchmark {

    private static final int CLIENTS = 4;
    private static final Duration SETTLE = Duration.ofSeconds(5);
    /** The comparison of rates writes this fraction of the keys in each step. */
    private static final int FRACTION = 4;
    private static final double PERCENT = 100;
    private static final String CALLS = "kadmos_rpc_client_seconds_count";
    private static final String ACCEPT = "type=\"accept\"";

    private BulkBenchmark() {}

    /** Takes {@code store}, {@code java} and {@code keys} of {@link LoadOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (LoadOptions options : LoadOptions.parse(arguments)) {
            System.out.println(options.name());
            try (Nodes nodes = Nodes.start(options.store(), 3, options.java())) {
                writeAndDelete(nodes, options.keys());
                int keys = options.keys() / FRACTION;
                printRate(nodes, "healthy", keys);
                nodes.suspendLast();
                printRate(nodes, "stopped", keys);
                nodes.killLast();
                printRate(nodes, "dead", keys);
            }
        }
    }

    private static void writeAndDelete(Nodes nodes, int keys) throws IOException, InterruptedException {
        BulkWriter writer = new BulkWriter(nodes.ports(), CLIENTS);
        long startNanos = System.nanoTime();
        writer.put(keys, i -> "queue/" + i);
        writer.delete(keys, i -> "queue/" + i);
        System.out.printf("written and deleted in %d ms%n", millisSince(startNanos));
        Thread.sleep(SETTLE);
        List<Metrics> all = Load.sideBySide(3, node -> () -> Metrics.of(nodes.managementPorts().get(node)));
        for (Metrics node : all) {
            // A replica that has every change stores a tombstone for each key, and no value.
            double missed = Math.max(node.sum("kadmos_storage_keys"), keys - node.sum("kadmos_storage_tombstones"));
            System.out.printf("a replica lacks %.0f changes (%.3f%%); its own ACCEPTs: %.0f refused, %.0f timed out%n",
                    missed, PERCENT * missed / keys, node.sum(CALLS, ACCEPT, "outcome=\"refused\""),
                    node.sum(CALLS, ACCEPT, "outcome=\"timed-out\""));
        }
        try (Client client = new Client(nodes.ports().getFirst())) {
            System.out.printf("first listing with limit=1: %d ms; second: %d ms%n",
                    ListingBenchmark.millis(client, "queue/&limit=1", 0),
                    ListingBenchmark.millis(client, "queue/&limit=1", 0));
        }
    }

    private static void printRate(Nodes nodes, String state, int keys) throws InterruptedException {
        long startNanos = System.nanoTime();
        new BulkWriter(nodes.ports().subList(0, 2), CLIENTS).put(keys, i -> state + "/" + i);
        System.out.printf("third replica %s: %d writes/s%n", state,
                TimeUnit.SECONDS.toMillis(keys) / millisSince(startNanos));
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
