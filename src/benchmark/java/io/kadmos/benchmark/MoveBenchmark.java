package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToDoubleFunction;

/**
 * Measures how long three new nodes take to move their data, and the CPU time of all nodes, with their JIT. The
 * arguments are the {@link Step steps} and {@link LoadOptions}, of which it uses {@code store}, {@code keys},
 * {@code value-bytes}, {@code rounds} and {@code java}:
 * {@code restore,replace,join,drain store=kadmos-released,kadmos-uncached,etcd keys=1000000 java=-Xmx512m}.
 *
 * <p>
 * The stores take turns. Each round begins with {@code fill} or {@code restore}. etcd needs {@code etcdctl}, and
 * has no {@code join} and {@code drain}.
 */
public final class MoveBenchmark {

    private static final int CLIENT_RATE = 50;
    private static final int BUSY_RATE = 500;
    private static final int CONNECTIONS = 32;
    private static final int FILLING_CONNECTIONS = 16;
    private static final int MAX_BATCHED_BYTES = 1_000;
    private static final double P99 = 99;

    /** What is measured. Clients send 50 requests per second beside a replacement, a join and a drain. */
    enum Step {
        /** Writes all keys into a new cluster, small values in batches and others with single PUTs. */
        FILL,
        /** Restores all keys into a new cluster. */
        RESTORE,
        /** Writes a backup file. */
        BACKUP,
        /** Starts the last node with an empty disk, and waits until all keys have all their copies. */
        REPLACE,
        /** The same, while clients send 500 writes per second to random keys. */
        REPLACE_BUSY,
        /** Adds a fourth node. */
        JOIN,
        /** Drains the fourth node. */
        DRAIN
    }

    /** What an operator does with one kind of store. */
    interface Operator {

        /** Returns a new cluster that is ready for {@link #restore}. */
        Nodes startForRestore() throws IOException, InterruptedException;

        void restore(Nodes nodes) throws IOException, InterruptedException;

        void backUp(Nodes nodes) throws IOException, InterruptedException;

        /** Kills the last node, and deletes its directory. */
        default void prepareReplacement(Nodes nodes) throws IOException, InterruptedException {
            nodes.killAndEmptyLast();
        }

        /** Replaces the last node, which is dead and whose directory is gone. */
        void replace(Nodes nodes) throws IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Task {

        void run() throws IOException, InterruptedException;
    }

    private record Result(double seconds, double cpuSeconds, double p99Millis, long failures) {

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.1f s, %.1f s of CPU time; clients: p99 %.0f ms, %d failed", seconds,
                    cpuSeconds, p99Millis, failures);
        }
    }

    private final LoadOptions options;
    private final Operator operator;
    private final Map<Step, List<Result>> results = new LinkedHashMap<>();
    private Nodes nodes;

    private MoveBenchmark(LoadOptions options, Path files) {
        this.options = options;
        this.operator = options.store().isKadmos()
                ? new KadmosOperator(options, files)
                : new EtcdOperator(options, files);
    }

    /** Prints each step, and then the medians. Failures are the sums of all rounds. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<Step> steps = LoadOptions.named(Step.class, arguments[0]);
        Path files = Files.createTempDirectory("kadmos-backups");
        List<MoveBenchmark> stores = LoadOptions.parse(Arrays.copyOfRange(arguments, 1, arguments.length)).stream()
                .map(options -> new MoveBenchmark(options, files)).toList();
        try {
            for (int round = 0; round < stores.getFirst().options.rounds(); round++) {
                for (MoveBenchmark store : stores) {
                    store.run(steps);
                }
            }
        } finally {
            Nodes.delete(files);
        }
        stores.forEach(store -> store.results.forEach((step, all) -> store.print("median, " + step,
                new Result(median(all, Result::seconds), median(all, Result::cpuSeconds),
                        median(all, Result::p99Millis), all.stream().mapToLong(Result::failures).sum()))));
    }

    private static double median(List<Result> all, ToDoubleFunction<Result> figure) {
        return all.stream().mapToDouble(figure).sorted().toArray()[all.size() / 2];
    }

    private void run(List<Step> steps) throws IOException, InterruptedException {
        try {
            for (Step step : steps) {
                if (options.store().isKadmos() || (step != Step.JOIN && step != Step.DRAIN)) {
                    prepare(step);
                    measure(step);
                }
            }
        } finally {
            closeNodes();
        }
    }

    private void closeNodes() throws IOException {
        if (nodes != null) {
            nodes.close();
            nodes = null;
        }
    }

    private void prepare(Step step) throws IOException, InterruptedException {
        switch (step) {
            case FILL, RESTORE -> {
                closeNodes();
                nodes = step == Step.FILL
                        ? Nodes.start(options.store(), 3, options.java())
                        : operator.startForRestore();
            }
            case REPLACE, REPLACE_BUSY -> operator.prepareReplacement(nodes);
            case BACKUP, JOIN, DRAIN -> {}
        }
    }

    private void measure(Step step) throws IOException, InterruptedException {
        CpuTime before = CpuTime.of(nodes.pids());
        long startNanos = System.nanoTime();
        Load.Outcome clients = switch (step) {
            case FILL -> alone(() -> fill(nodes, options));
            case RESTORE -> alone(() -> operator.restore(nodes));
            case BACKUP -> alone(() -> operator.backUp(nodes));
            case REPLACE -> beside(Work.MIX, CLIENT_RATE, () -> operator.replace(nodes));
            case REPLACE_BUSY -> beside(Work.PUT, BUSY_RATE, () -> operator.replace(nodes));
            case JOIN -> beside(Work.MIX, CLIENT_RATE, () -> ((KadmosOperator) operator).join(nodes));
            case DRAIN -> beside(Work.MIX, CLIENT_RATE, () -> Departure.of(nodes.ports().getLast()));
        };
        CpuTime used = CpuTime.of(nodes.pids()).since(before);
        Result result = new Result((System.nanoTime() - startNanos) / 1e9, used.total() / 1e9,
                clients == null ? 0 : clients.latencies().getValueAtPercentile(P99) / 1e3,
                clients == null ? 0 : clients.failed());
        results.computeIfAbsent(step, _ -> new ArrayList<>()).add(result);
        print(step.toString(), result);
        System.out.println("  CPU seconds: " + used.describe(1e9) + "; first node: " + nodes.footprint());
    }

    static void fill(Nodes nodes, LoadOptions options) throws InterruptedException {
        if (options.valueBytes() > MAX_BATCHED_BYTES) {
            new BulkWriter(nodes.ports(), FILLING_CONNECTIONS).send(options.keys(),
                    key -> options.store().put(Session.name(key), Session.value(key, options)));
        } else if (options.store().isKadmos()) {
            new Load(nodes.ports(), options).fill();
        } else {
            new BulkWriter(nodes.ports(), FILLING_CONNECTIONS).putIntoEtcd(options);
        }
    }

    private static Load.Outcome alone(Task task) throws IOException, InterruptedException {
        task.run();
        return null;
    }

    /** Runs a task while clients use the first two nodes, which no step stops. */
    private Load.Outcome beside(Work work, int rate, Task task) throws InterruptedException {
        Load load = new Load(nodes.ports().subList(0, 2), options.withRate(CONNECTIONS, rate));
        AtomicReference<Load.Outcome> clients = new AtomicReference<>();
        Load.sideBySide(2, side -> () -> {
            try {
                (side == 0 ? task : (Task) () -> clients.set(load.run(work, Duration.ofDays(1)))).run();
                return side;
            } finally {
                load.stop();
            }
        });
        return clients.get();
    }

    private void print(String label, Result result) {
        System.out.println(label + ", " + options.name() + ": " + result);
    }

    /**
     * Runs a program, and returns its output.
     *
     * @throws IOException if it fails
     */
    static String execute(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = process.inputReader().readAllAsString();
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " has failed: " + output);
        }
        return output;
    }
}
