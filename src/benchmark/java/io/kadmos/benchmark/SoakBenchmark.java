package io.kadmos.benchmark;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

import io.kadmos.platform.rocksdb.TestVolume;

/**
 * Writes many times the size of small volumes, of which 40% hold live data, while a node is killed and another joins.
 * Two clients run transactions meanwhile. Draws the first node's disk use, memory and open files, and the latency of
 * small writes. Mounting the volumes needs root on Linux. The argument is the number of times that a volume is written,
 * and the chart is {@code target/soak.svg}.
 */
public final class SoakBenchmark {

    private static final Path CHART = Path.of("target", "soak.svg");
    private static final int NODES = 3;
    /** The live data of the clients is 40% of this size. */
    private static final int VOLUME_MEBIBYTES = 512;
    private static final int DEFAULT_VOLUMES_WRITTEN = 20;
    private static final int SAMPLE_SECONDS = 10;
    private static final Duration OUTAGE = Duration.ofSeconds(15);

    private final Nodes nodes;
    private final SoakTransactions transactions;
    private final File volume;
    private final long goalBytes;
    private final SoakClient.Totals totals = new SoakClient.Totals(new AtomicLong(), new AtomicLong(),
            new AtomicLong());
    private final SoakChart chart = new SoakChart();
    private final long beganNanos = System.nanoTime();

    private SoakBenchmark(Nodes nodes, Path volume, int volumesWritten) {
        this.nodes = nodes;
        this.transactions = new SoakTransactions(nodes);
        this.volume = volume.toFile();
        this.goalBytes = ((long) volumesWritten * VOLUME_MEBIBYTES) << 20;
    }

    /** Takes how many times the size of a volume is written; 20 by default. */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        int volumesWritten = arguments.length == 0 ? DEFAULT_VOLUMES_WRITTEN : Integer.parseInt(arguments[0]);
        Path directory = Files.createTempDirectory("kadmos-soak");
        List<TestVolume> volumes = new ArrayList<>();
        for (int node = 0; node <= NODES; node++) {
            volumes.add(TestVolume.inMemory(Files.createDirectory(directory.resolve("node-" + node)),
                    VOLUME_MEBIBYTES));
        }
        try (Nodes nodes = Nodes.start(Store.KADMOS_UNCACHED, NODES, List.of(), directory)) {
            try {
                new SoakBenchmark(nodes, directory.resolve("node-0"), volumesWritten).run();
            } finally {
                nodes.killAll();
                for (TestVolume each : volumes) {
                    each.close();
                }
            }
        }
    }

    private void run() throws IOException, InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        SoakClient small = client("small", 1_000, 100, 200, 3_000);
        List<Future<Void>> running = new ArrayList<>(List.of(threads.submit(this::killAndJoin)));
        for (SoakClient client : List.of(small, client("medium", 110, 500_000, 400, 45_000),
                client("large", 6, 8_000_000, 21, 1_100_000), client("huge", 1, 50_000_000, 1, 20_000_000))) {
            running.add(threads.submit(() -> {
                client.run(() -> hasWritten(1), Duration.ofMillis(client == small ? 10 : 0));
                return null;
            }));
        }
        for (int node : List.of(0, NODES - 1)) { // the node that is measured, and the node that is killed
            running.add(threads.submit(() -> transactions.run(node, () -> hasWritten(1))));
        }
        while (!running.isEmpty()) {
            sample(small);
            for (Future<Void> done : running.stream().filter(Future::isDone).toList()) {
                done.get();
                running.remove(done);
            }
        }
        Files.writeString(CHART, chart.svg());
        System.out.printf("%d MiB written in %d s; %s requests, %s retries, no 507, all values read back; wrote %s%n",
                totals.writtenBytes().get() >> 20, seconds(), totals.requests(), totals.retries(), CHART);
    }

    private SoakClient client(String name, int keys, int bytes, int otherKeys, int otherBytes) {
        return new SoakClient(nodes, totals, name, Stream.concat(Collections.nCopies(keys, bytes).stream(),
                Collections.nCopies(otherKeys, otherBytes).stream()).toList());
    }

    private Void killAndJoin() throws IOException, InterruptedException {
        awaitWritten(0.3, "kill");
        nodes.killLast();
        Thread.sleep(OUTAGE);
        nodes.restartLast(List.of());
        awaitWritten(0.6, "join");
        nodes.join(List.of());
        return null;
    }

    private void awaitWritten(double share, String event) throws InterruptedException {
        while (!hasWritten(share)) {
            Thread.sleep(Duration.ofSeconds(1));
        }
        System.out.println(event);
        chart.mark(event, seconds());
    }

    private boolean hasWritten(double share) {
        return totals.writtenBytes().get() >= share * goalBytes;
    }

    private void sample(SoakClient small) throws IOException, InterruptedException {
        long peakBytes = 0;
        for (int second = 0; second < SAMPLE_SECONDS; second++) {
            Thread.sleep(Duration.ofSeconds(1));
            peakBytes = Math.max(peakBytes, volume.getTotalSpace() - volume.getUsableSpace());
        }
        Nodes.Footprint footprint = nodes.footprint();
        Histogram latencies = small.latencies().getIntervalHistogram();
        double p50 = latencies.getValueAtPercentile(50) / 1e3;
        double p99 = latencies.getValueAtPercentile(99) / 1e3;
        System.out.printf("%d s: %d MiB written; volume %d MiB; %s; small PUT p50 %.0f ms, p99 %.0f ms; %d transfers%n",
                seconds(), totals.writtenBytes().get() >> 20, peakBytes >> 20, footprint, p50, p99,
                transactions.transfers());
        if (!hasWritten(1)) {
            chart.add("Peak use of a volume of " + VOLUME_MEBIBYTES + " MiB", seconds(), peakBytes >> 20);
            chart.add("Resident memory (MiB)", seconds(), footprint.mebibytes());
            chart.add("Open files", seconds(), footprint.handles());
            chart.add("Small PUT, p50 (ms)", seconds(), Math.round(p50));
            chart.add("Small PUT, p99 (ms)", seconds(), Math.round(p99));
        }
    }

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
    }
}
