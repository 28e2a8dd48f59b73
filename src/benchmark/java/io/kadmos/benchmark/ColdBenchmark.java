package io.kadmos.benchmark;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

/**
 * Measures what a user sees in a cluster that has just started: the time until it is ready, a burst of large writes,
 * the first small writes, and their CPU time right afterwards. The burst and the small writes each get a new cluster.
 * The stores alternate for several rounds, and the table has the medians. See developing.md.
 */
public final class ColdBenchmark {

    private static final Writes BURST = new Writes(200, 512 << 10, 16);
    private static final Writes FIRST = new Writes(10_000, 100, 32);
    private static final int TRIES = 3;
    private static final int FIRST_FAILURE = 400;
    private static final double NANOS_PER_MICRO = 1e3;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_SECOND = 1e9;

    private ColdBenchmark() {}

    private record Writes(int count, int valueBytes, int clients) {}

    /**
     * The result of a number of writes.
     *
     * @param retried the number of tries that did not succeed
     * @param failed the number of writes of which no try succeeded
     */
    private record Result(double seconds, long retried, long failed) {}

    /** The measurements of one store in one round. */
    private record Round(double readySeconds, Result burst, Result first, double microsAfterwards) {}

    /**
     * Takes the arguments {@code store}, {@code nodes}, {@code java}, {@code seconds} and {@code rounds} of
     * {@link LoadOptions}.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<LoadOptions> clusters = LoadOptions.parse(arguments);
        LoadOptions common = clusters.getFirst();
        Map<LoadOptions, List<Round>> rounds = new LinkedHashMap<>();
        for (int round = 0; round < common.rounds(); round++) {
            for (LoadOptions options : clusters) {
                Round measured = measure(options);
                System.out.println(options.name() + ": " + measured);
                rounds.computeIfAbsent(options, _ -> new ArrayList<>()).add(measured);
            }
        }
        System.out.println("| cluster | ready s | burst s | first writes s | CPU µs/write afterwards"
                + " | failed tries / writes |\n|---|---:|---:|---:|---:|---:|");
        rounds.forEach((options, all) -> System.out.println(row(options, all)));
    }

    private static String row(LoadOptions options, List<Round> all) {
        return "| %s | %.1f | %.1f | %.1f | %.0f | %d / %d |".formatted(options.name(),
                median(all, Round::readySeconds), median(all, each -> each.burst().seconds()),
                median(all, each -> each.first().seconds()), median(all, Round::microsAfterwards),
                all.stream().mapToLong(each -> each.burst().retried() + each.first().retried()).sum(),
                all.stream().mapToLong(each -> each.burst().failed() + each.first().failed()).sum());
    }

    private static <T> double median(List<T> all, ToDoubleFunction<T> figure) {
        return all.stream().mapToDouble(figure).sorted().toArray()[all.size() / 2];
    }

    private static Round measure(LoadOptions options) throws IOException, InterruptedException {
        Result burst = burst(options);
        long startNanos = System.nanoTime();
        try (Nodes nodes = Nodes.start(options.store(), options.nodes(), options.java())) {
            double readySeconds = (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
            CpuTime ready = CpuTime.of(nodes.pids());
            Result first = write(FIRST, options.store(), nodes.ports());
            CpuTime before = CpuTime.of(nodes.pids());
            long writes = new Load(nodes.ports(), options).run(Work.PUT, Duration.ofSeconds(options.seconds()))
                    .latencies().getTotalCount();
            CpuTime afterwards = CpuTime.of(nodes.pids()).since(before);
            System.out.println("CPU ms until ready: " + ready.describe(NANOS_PER_MILLI)
                    + "\nCPU µs per first write: " + before.since(ready).describe(NANOS_PER_MICRO * FIRST.count())
                    + "\nCPU µs per write afterwards: " + afterwards.describe(NANOS_PER_MICRO * writes));
            return new Round(readySeconds, burst, first, afterwards.total() / NANOS_PER_MICRO / writes);
        }
    }

    private static Result burst(LoadOptions options) throws IOException, InterruptedException {
        try (Nodes nodes = Nodes.start(options.store(), options.nodes(), options.java())) {
            CpuTime ready = CpuTime.of(nodes.pids());
            Result result = write(BURST, options.store(), nodes.ports());
            System.out.println("CPU ms of the burst: "
                    + CpuTime.of(nodes.pids()).since(ready).describe(NANOS_PER_MILLI));
            return result;
        }
    }

    private static Result write(Writes writes, Store store, List<Integer> ports) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        LongAdder retried = new LongAdder();
        LongAdder failed = new LongAdder();
        long startNanos = System.nanoTime();
        Load.sideBySide(writes.clients(), client -> () -> {
            try (Connection connection = store.connect(ports.get(client % ports.size()))) {
                for (int key = next.getAndIncrement(); key < writes.count(); key = next.getAndIncrement()) {
                    int failures = tryToWrite(connection,
                            store.put(Session.name(key), Session.value(key, writes.valueBytes())));
                    retried.add(failures);
                    failed.add(failures / TRIES);
                }
            }
            return client;
        });
        return new Result((System.nanoTime() - startNanos) / NANOS_PER_SECOND, retried.sum(), failed.sum());
    }

    /** Returns the number of tries that failed. */
    private static int tryToWrite(Connection connection, Store.Request request) throws IOException {
        for (int failures = 0; failures < TRIES; failures++) {
            try {
                if (connection.ask(request).status() < FIRST_FAILURE) {
                    return failures;
                }
            } catch (EOFException | SocketException _) { // counts as a failed try; the next one reconnects
                connection.close();
            }
        }
        return TRIES;
    }
}
