package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.kadmos.platform.rocksdb.OfflineCompaction;

/**
 * Restarts three nodes on a slow disk after one of them has missed a tenth of the writes, and measures the latency of
 * clients while repair runs. The tables are compacted first, which spreads the missed rows among the others, as if they
 * had been missed one by one. Otherwise repair would find them all in a few blocks. Needs {@code gcc}, which compiles
 * {@code src/benchmark/slow-disk.c}.
 */
public final class RestartBenchmark {

    private static final int NODES = 3;
    private static final int MISSED_FRACTION = 10;
    private static final int READ_MILLIS = 8;

    private RestartBenchmark() {}

    /**
     * Takes {@code store}, {@code keys}, {@code rate}, {@code connections}, {@code seconds} and {@code rounds}. The
     * stores take turns on the data that the first one has written, so the oldest version must come first.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (SlowDisk disk = SlowDisk.compile()) {
            measure(LoadOptions.parse(arguments), disk);
        }
    }

    private static void measure(List<LoadOptions> stores, SlowDisk disk) throws IOException, InterruptedException {
        LoadOptions first = stores.getFirst();
        Path directory = Files.createTempDirectory("kadmos-benchmark");
        try (Nodes nodes = Nodes.start(first.store(), NODES, first.java(), directory)) {
            int missed = first.keys() / MISSED_FRACTION;
            new BulkWriter(nodes.ports()).putBySlot(missed, first.keys());
            nodes.killLast();
            new BulkWriter(nodes.ports().subList(0, NODES - 1)).put(missed, Session::name);
            nodes.killAll();
            for (int node = 0; node < NODES; node++) {
                OfflineCompaction.run(directory.resolve("node-" + node));
            }
            for (int round = 0; round < first.rounds(); round++) {
                for (LoadOptions options : stores) {
                    restart(nodes, options, disk);
                }
            }
        }
    }

    private static void restart(Nodes nodes, LoadOptions options, SlowDisk disk)
            throws IOException, InterruptedException {
        nodes.restartAll(
                (places, node, java) -> disk.slowing(options.store().command(places, node, java), READ_MILLIS, 0),
                options.java());
        System.out.println(options.name());
        ScaleBenchmark.print(new Load(nodes.ports(), options).run(Work.MIX, Duration.ofSeconds(options.seconds())));
        for (int port : nodes.managementPorts()) {
            System.out.printf("  a node has %.0f keys%n", Metrics.of(port).sum("kadmos_storage_keys"));
        }
    }
}
