package io.kadmos.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.UUID;
import org.HdrHistogram.Histogram;

/** Measures uploads with delay, loss and a slow link, and small writes beside uploads. See developing.md. */
public final class UploadBenchmark {

    private static final int UPLOADS = 6;
    private static final int VALUE_BYTES = 32 << 20;
    private static final int FIRST_ERROR = 300;

    private static final double THOUSAND = 1e3;
    private static final double MEDIAN = 50;
    private static final double P99 = 99;

    private final byte[] value = new byte[VALUE_BYTES];
    private final LoadOptions options;
    private final Nodes nodes;
    private final Duration span;

    private UploadBenchmark(LoadOptions options, Nodes nodes) {
        this.options = options;
        this.nodes = nodes;
        this.span = Duration.ofSeconds(options.seconds());
        new SplittableRandom().nextBytes(value);
    }

    /** Takes {@code store}, {@code java}, {@code warm-up}, {@code rounds} and {@code seconds} of {@link LoadOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (LoadOptions options : LoadOptions.parse(arguments)) {
            try (Nodes nodes = Nodes.start(options.store(), options.nodes(), options.java())) {
                new UploadBenchmark(options, nodes).run();
            }
        }
    }

    private void run() throws IOException, InterruptedException {
        new Load(nodes.ports(), options).run(Work.PUT, Duration.ofSeconds(options.warmUpSeconds() / 2));
        upload(Duration.ofSeconds(options.warmUpSeconds() / 2));
        measure("one upload");
        writeSmallValues("alone");
        long startNanos = System.nanoTime();
        long bytes = Load.sideBySide(UPLOADS + 1,
                client -> () -> client < UPLOADS ? upload(span) : writeSmallValues("beside six uploads"))
                .stream().mapToLong(Long::longValue).sum();
        System.out.printf("| %s | those six uploads | %.1f MB/s |%n", options.store(),
                bytes * THOUSAND / (System.nanoTime() - startNanos));
        try (Network network = new Network(nodes.peerPorts())) {
            network.delay(Duration.ofMillis(10));
            upload(Duration.ofSeconds(10)); // until the nodes have noticed the longer route
            measure("round trip of 10 ms");
        }
        measureLoss();
        try (Network network = new Network(nodes.peerPorts())) {
            network.limit();
            measure("links of 100 Mbit/s");
            System.out.printf("| %s | use of those links, with headers | %.1f%% |%n", options.store(),
                    network.utilizationPercent());
        }
    }

    /** Alternates, because the JIT compiles the loss recovery only during the first rounds. */
    private void measureLoss() throws IOException {
        for (int round = 0; round < options.rounds(); round++) {
            try (Network network = new Network(nodes.peerPorts())) {
                network.splitBatches();
                measure("device without offloads");
                network.lose();
                measure("the same with 1% loss");
            }
        }
    }

    private long writeSmallValues(String condition) throws InterruptedException {
        Load.Outcome outcome = new Load(nodes.ports(), options.withoutRate(1)).run(Work.PUT, span);
        Histogram micros = outcome.latencies();
        System.out.printf("| %s | small PUTs %s | p50 %.1f ms | p99 %.1f ms | %d failed |%n", options.store(),
                condition, micros.getValueAtPercentile(MEDIAN) / THOUSAND, micros.getValueAtPercentile(P99) / THOUSAND,
                outcome.failed());
        return 0;
    }

    private void measure(String condition) throws IOException {
        CpuTime before = CpuTime.of(nodes.pids());
        long startNanos = System.nanoTime();
        long bytes = upload(span);
        System.out.printf("| %s | %s | %.1f MB/s | CPU ms per MB: %s |%n", options.store(), condition,
                bytes * THOUSAND / (System.nanoTime() - startNanos),
                CpuTime.of(nodes.pids()).since(before).describe((double) bytes));
    }

    /** Uploads one value after another through the first node, and returns their size. */
    private long upload(Duration atLeast) throws IOException {
        long bytes = 0;
        long endNanos = System.nanoTime() + atLeast.toNanos();
        try (Client client = new Client(nodes.ports().getFirst())) {
            while (System.nanoTime() < endNanos) {
                int status = client.ask("PUT", "/kv/" + UUID.randomUUID(), value).status();
                if (status >= FIRST_ERROR) {
                    throw new IOException("an upload returned " + status);
                }
                bytes += value.length;
            }
        }
        return bytes;
    }
}
