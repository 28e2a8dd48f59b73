package io.kadmos.benchmark;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures what a user sees in a cluster that has just started: the time until it is ready, a burst of large writes,
 * the first small writes, and their CPU time right afterwards. The burst and the small writes each get a new cluster.
 * See developing.md.
 */
public final class ColdBenchmark {

    private static final Writes BURST = new Writes(200, 512 << 10, 16);
    private static final Writes FIRST = new Writes(10_000, 100, 32);
    private static final int TRIES = 3;
    private static final int FIRST_FAILURE = 400;

    private ColdBenchmark() {}

    private record Writes(int count, int valueBytes, int clients) {}

    /**
     * The result of a number of writes.
     *
     * @param retried the number of tries that did not succeed
     * @param failed the number of writes of which no try succeeded
     */
    private record Result(Duration elapsed, long retried, long failed) {

        @Override
        public String toString() {
            return "%.1f s, %d / %d".formatted(elapsed.toMillis() / 1e3, retried, failed);
        }
    }

    /** Takes the arguments {@code store}, {@code nodes}, {@code java} and {@code seconds} of {@link LoadOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> rows = new ArrayList<>();
        for (LoadOptions options : LoadOptions.parse(arguments)) {
            rows.add("| " + options.name() + " | " + burst(options) + " | " + firstWrites(options) + " |");
        }
        System.out.println("| cluster | burst, failed tries / writes | ready | first writes, failed tries / writes"
                + " | CPU µs/write afterwards |\n|---|---|---:|---|---:|");
        rows.forEach(System.out::println);
    }

    private static Result burst(LoadOptions options) throws IOException, InterruptedException {
        try (Nodes nodes = Nodes.start(options.store(), options.nodes(), options.java())) {
            return write(BURST, options.store(), nodes.ports());
        }
    }

    private static String firstWrites(LoadOptions options) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (Nodes nodes = Nodes.start(options.store(), options.nodes(), options.java())) {
            double readySeconds = (System.nanoTime() - startNanos) / 1e9;
            Result first = write(FIRST, options.store(), nodes.ports());
            CpuTime before = CpuTime.of(nodes.pids());
            long writes = new Load(nodes.ports(), options).run(Work.PUT, Duration.ofSeconds(options.seconds()))
                    .latencies().getTotalCount();
            return "%.1f s | %s | %.0f".formatted(readySeconds, first,
                    CpuTime.of(nodes.pids()).since(before).total() / 1e3 / writes);
        }
    }

    private static Result write(Writes writes, Store store, List<Integer> ports) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        LongAdder retried = new LongAdder();
        LongAdder failed = new LongAdder();
        long startNanos = System.nanoTime();
        Load.sideBySide(writes.clients(), client -> () -> {
            try (Client connection = new Client(ports.get(client % ports.size()))) {
                for (int key = next.getAndIncrement(); key < writes.count(); key = next.getAndIncrement()) {
                    int failures = tryToWrite(connection,
                            store.put(Session.name(key), Session.value(key, writes.valueBytes())));
                    retried.add(failures);
                    failed.add(failures / TRIES);
                }
            }
            return client;
        });
        return new Result(Duration.ofNanos(System.nanoTime() - startNanos), retried.sum(), failed.sum());
    }

    /** Returns the number of tries that failed. */
    private static int tryToWrite(Client connection, Store.Request request) throws IOException {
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
