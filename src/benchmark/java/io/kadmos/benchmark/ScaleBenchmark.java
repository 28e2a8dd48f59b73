package io.kadmos.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.SlotSpace;

/**
 * Fills three nodes, and then measures an operator's tasks while clients read and write without retries. It reads the
 * steps from its standard input and keeps the data, because a run takes hours.
 *
 * <p>
 * The arguments are a directory and {@link LoadOptions}, as in {@code /data/scale keys=1000000 rate=100}. The steps are
 * {@code fill}, {@code generate} and {@code restore} (of a generated backup, which is faster), {@code fill-large COUNT}
 * (values of 50 MB), {@code fill-dense}, {@code fill-folders}, {@code folders ROUNDS}, {@code idle SECONDS},
 * {@code cpu ROUNDS}, {@code restart}, {@code replace}, {@code list PREFIX}, {@code backup}, {@code evict},
 * {@code join} and {@code drain}. The word {@code stop} ends the run, because Maven does not pass on the end of the
 * input.
 */
public final class ScaleBenchmark {

    private static final int LARGE_BYTES = 50_000_000;
    private static final int CACHE_ENTRY_BYTES = 10_000;
    private static final int CACHE_ENTRIES = 10_000;
    private static final int DENSE_SLOTS = 64;
    private static final int DENSE_ROWS = 2_450;
    private static final int PERCENT = 100;
    private static final double MEDIAN = 50;
    private static final double P99 = 99;
    private static final double THOUSAND = 1e3;

    private final LoadOptions options;
    private final List<String> java;
    private final Nodes nodes;
    private final KadmosOperator operator;

    @FunctionalInterface
    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private ScaleBenchmark(LoadOptions options, Path directory) throws IOException, InterruptedException {
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: cache/, cache-size: " + CACHE_ENTRIES * CACHE_ENTRY_BYTES + "}]");
        this.options = options;
        this.java = Stream.concat(options.java().stream(), Stream.of("-Dkadmos.policies.file=" + policies)).toList();
        this.nodes = Nodes.start(options.store(), options.nodes(), java, directory);
        this.operator = new KadmosOperator(options, directory);
    }

    /** Takes a directory for the data, followed by the {@link LoadOptions} of the clients. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LoadOptions options = LoadOptions.parse(Arrays.copyOfRange(arguments, 1, arguments.length)).getFirst();
        ScaleBenchmark benchmark = new ScaleBenchmark(options, Files.createDirectories(Path.of(arguments[0])));
        try (Scanner steps = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (steps.hasNext() && !steps.hasNext("stop")) {
                String step = steps.next();
                long startNanos = System.nanoTime();
                benchmark.run(step, steps);
                System.out.printf("%s: %d s; first node: %s%n", step,
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos), benchmark.nodes.footprint());
            }
        } finally {
            benchmark.nodes.killAll();
        }
    }

    private void run(String step, Scanner arguments) throws IOException, InterruptedException {
        BulkWriter writer = new BulkWriter(nodes.ports().subList(0, options.nodes()));
        switch (step) {
            case "fill" -> writer.put(options.keys(), Session::name);
            case "generate" -> operator.generate();
            case "restore" -> operator.restore(nodes);
            case "fill-large" -> writer.upload(arguments.nextInt(), i -> "file-" + i, LARGE_BYTES);
            case "fill-dense" -> fillFewSlots(writer);
            case "fill-folders" -> ListingBenchmark.fill(nodes);
            case "folders" -> ListingBenchmark.measure(nodes, arguments.nextInt());
            case "idle" -> idle(Duration.ofSeconds(arguments.nextInt()));
            case "cpu" -> cpu(arguments.nextInt());
            case "restart" -> withClients(this::restart);
            case "replace" -> {
                nodes.killAndEmptyLast();
                withClients(this::replace);
            }
            case "join" -> withClients(() -> JoinBenchmark.join(nodes, java));
            case "drain" -> withClients(() -> System.out.println("  " + Departure.of(nodes.ports().getLast())
                    + "; since the start: " + JoinBenchmark.pauses(nodes)));
            case "list" -> {
                String prefix = arguments.next();
                withClients(() -> stream("/kv/?prefix=" + prefix));
            }
            case "backup" -> withClients(() -> stream("/cluster/export"));
            case "evict" -> withClients(() -> evict(writer));
            default -> throw new IllegalArgumentException("unknown step: " + step);
        }
    }

    /** Gives a few slots as many rows as all have with ten million keys. */
    private static void fillFewSlots(BulkWriter writer) throws InterruptedException {
        List<String> keys = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "dense-" + i)
                .filter(key -> SlotSpace.DEFAULT.slotOf(Key.of(key).id()).index() % DENSE_SLOTS == 0)
                .limit((long) DENSE_SLOTS * DENSE_ROWS).toList();
        writer.put(keys.size(), keys::get);
    }

    private void idle(Duration span) throws InterruptedException {
        CpuTime before = CpuTime.of(nodes.pids());
        Thread.sleep(span);
        System.out.println("  hundredths of a percent of a core per node: " + CpuTime.of(nodes.pids()).since(before)
                .describe((double) span.toNanos() * nodes.pids().size() / PERCENT / PERCENT));
    }

    /** Alternates between requests for a thousand of the keys and for all of them. */
    private void cpu(int rounds) throws InterruptedException {
        for (int round = 0; round < 2 * rounds; round++) {
            Work work = round % 2 == 0 ? Work.GET : Work.PUT;
            for (LoadOptions clients : LoadOptions.parse("keys=1000," + options.keys())) {
                CpuTime before = CpuTime.of(nodes.pids());
                Load.Outcome outcome = new Load(nodes.ports(), clients).run(work,
                        Duration.ofSeconds(options.seconds()));
                System.out.printf("  %s of %d keys, %d failed, CPU in microseconds: %s%n", work, clients.keys(),
                        outcome.failed(), CpuTime.of(nodes.pids()).since(before)
                                .describe(THOUSAND * outcome.latencies().getTotalCount()));
            }
        }
    }

    private void restart() throws IOException, InterruptedException {
        nodes.killLast();
        nodes.restartLast(java);
    }

    private void replace() throws IOException, InterruptedException {
        nodes.restartLast(java);
        operator.awaitHealthy(nodes);
    }

    private void evict(BulkWriter writer) throws IOException, InterruptedException {
        writer.upload(3 * CACHE_ENTRIES, i -> "cache/" + i, CACHE_ENTRY_BYTES);
        while (stream("/kv/?prefix=cache/") > CACHE_ENTRIES) {
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    /** Reads a response to its end, and returns the number of lines. */
    private long stream(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + nodes.ports().getFirst() + path))
                .header("Accept", "application/x-ndjson").version(HttpClient.Version.HTTP_1_1).build();
        try (HttpClient client = HttpClient.newHttpClient();
                BufferedReader lines = new BufferedReader(new InputStreamReader(
                        client.send(request, BodyHandlers.ofInputStream()).body(), StandardCharsets.ISO_8859_1))) {
            long count = 0;
            String last = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                count++;
                last = line;
            }
            System.out.printf("  %d lines, the last: %.200s%n", count, last);
            return count;
        }
    }

    /** The clients use the first two nodes, which no step stops. */
    private void withClients(Task task) throws InterruptedException {
        Load load = new Load(nodes.ports().subList(0, 2), options);
        Load.sideBySide(2, side -> () -> {
            try {
                (side == 0 ? task : (Task) () -> print(load.run(Work.MIX, Duration.ofDays(1)))).run();
                return side;
            } finally {
                load.stop();
            }
        });
    }

    static void print(Load.Outcome clients) {
        System.out.printf("  %d requests, %d refused, %d cut off, %d wrong; p50 %.0f ms, p99 %.0f ms%n",
                clients.latencies().getTotalCount(), clients.refusals().getTotalCount(), clients.cutOff(),
                clients.wrong(), clients.latencies().getValueAtPercentile(MEDIAN) / THOUSAND,
                clients.latencies().getValueAtPercentile(P99) / THOUSAND);
    }
}
