package io.kadmos.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.JsonNode;

import io.kadmos.client.KadmosClient;

/**
 * Measures the fairness of one contended lock. Each worker holds the lock for 10 ms, and then requests it again through
 * its own node. Run it through {@code src/benchmark/ordinary-network}.
 */
public final class LockBenchmark {

    private static final String KEY = "locks/contended";
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration WORK = Duration.ofMillis(10);
    private static final Duration ROUND_TRIP = Duration.ofMillis(80);

    private final LoadOptions options;
    private final Nodes nodes;
    private final AtomicInteger turns = new AtomicInteger();
    private final AtomicInteger longestWait = new AtomicInteger();
    private final AtomicBoolean isHeld = new AtomicBoolean();
    /** From the end of one holder's work to the start of the next one's, in microseconds. */
    private final Histogram handovers = new ConcurrentHistogram(3);
    private volatile long releasedNanos;

    private LockBenchmark(LoadOptions options, Nodes nodes) {
        this.options = options;
        this.nodes = nodes;
    }

    /** Takes the store, the workers as {@code connections}, and the rounds and times of {@link LoadOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (LoadOptions options : LoadOptions.parse(arguments)) {
            try (Nodes nodes = Setup.start(options)) {
                LockBenchmark benchmark = new LockBenchmark(options, nodes);
                benchmark.measure("warm-up", options.warmUpSeconds());
                benchmark.measureRounds("no delay");
                if (options.store().isKadmos()) {
                    try (Network network = new Network(nodes.peerPorts())) {
                        network.delay(ROUND_TRIP);
                        benchmark.measureRounds("one node 80 ms away");
                    }
                }
            }
        }
    }

    private void measureRounds(String name) throws IOException, InterruptedException {
        for (int round = 0; round < options.rounds(); round++) {
            measure(name, options.seconds());
        }
    }

    /** All workers arrive at once, which is the hardest moment for a distant node. */
    private void measure(String name, int seconds) throws IOException, InterruptedException {
        turns.set(0);
        longestWait.set(0);
        handovers.reset();
        double before = requests();
        long startNanos = System.nanoTime();
        BooleanSupplier continues = () -> System.nanoTime() - startNanos < Duration.ofSeconds(seconds).toNanos();
        Load.sideBySide(options.connections(), worker -> () -> {
            int port = nodes.ports().get(worker % nodes.ports().size());
            if (options.store().isKadmos()) {
                workOnKadmos(port, continues);
            } else {
                workOnEtcd(port, continues);
            }
            return worker;
        });
        double rate = turns.get() * 1e9 / (System.nanoTime() - startNanos);
        System.out.printf("%s, %s: %d turns, %.1f per second, longest wait %d turns, %.2f requests per turn,"
                + " handover %.1f ms at the median and %.1f ms at most%n",
                options.store(), name, turns.get(), rate, longestWait.get(), (requests() - before) / turns.get(),
                handovers.getValueAtPercentile(50) / 1e3, handovers.getMaxValue() / 1e3);
    }

    /** The workers of etcd send two requests per turn, and never retry. */
    private double requests() throws IOException {
        if (!options.store().isKadmos()) {
            return 2.0 * turns.get();
        }
        double sum = 0;
        for (int port : nodes.managementPorts()) {
            sum += Metrics.of(port).sum("http_server_requests_seconds_count", "/kv/");
        }
        return sum;
    }

    private void workOnKadmos(int port, BooleanSupplier continues) throws InterruptedException {
        try (KadmosClient client = KadmosClient.connect("http://127.0.0.1:" + port)) {
            while (continues.getAsBoolean()) {
                int arrival = turns.get();
                try (var _ = client.lock(KEY, TTL)) {
                    hold(arrival);
                }
            }
        }
    }

    private void workOnEtcd(int port, BooleanSupplier continues) throws IOException, InterruptedException {
        try (Client client = new Client(port)) {
            String lock = "{\"name\":\"%s\",\"lease\":%s}".formatted(Transactions.base64(KEY),
                    ZonesBenchmark.post(client, "/v3/lease/grant", "{\"TTL\":3600}").required("ID"));
            while (continues.getAsBoolean()) {
                int arrival = turns.get();
                JsonNode key = ZonesBenchmark.post(client, "/v3/lock/lock", lock).required("key");
                hold(arrival);
                ZonesBenchmark.post(client, "/v3/lock/unlock", "{\"key\":" + key + "}");
            }
        }
    }

    private void hold(int arrival) throws InterruptedException {
        if (isHeld.getAndSet(true)) {
            throw new IllegalStateException("the lock has two holders");
        }
        if (turns.get() > 0) {
            handovers.recordValue((System.nanoTime() - releasedNanos) / 1_000);
        }
        longestWait.accumulateAndGet(turns.getAndIncrement() - arrival, Math::max);
        Thread.sleep(WORK);
        releasedNanos = System.nanoTime();
        isHeld.set(false);
    }
}
