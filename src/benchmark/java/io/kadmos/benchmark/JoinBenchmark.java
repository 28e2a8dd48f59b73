package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures how long slots pause while a fourth node joins three, for several amounts of data in incompressible values
 * of 1 MiB. Every cluster first overwrites a few keys, so that an empty one has compiled its code too. The arguments
 * are the amounts in MiB, as in {@code 0 5120}.
 */
public final class JoinBenchmark {

    private static final int NODES = 3;
    private static final int VALUE_BYTES = 1 << 20;
    private static final int CONNECTIONS = 8;
    private static final int WARM_UP_WRITES = 100;
    /** On a busy machine, writes that time out and are repeated would use up the CPU time. */
    private static final List<String> JAVA = List.of("-Dkadmos.http.request-deadline=30s");
    private static final int FIRST_ERROR = 300;
    private static final int UNAVAILABLE = 503;
    private static final int TIMED_OUT = 504;
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final Duration POLL = Duration.ofSeconds(1);
    /** Slots move in batches, and all nodes can be settled for a moment between two batches. */
    private static final int SETTLED_POLLS = 10;
    private static final Duration PATIENCE = Duration.ofHours(1);
    private static final String PAUSE = "kadmos_slot_pause_seconds";
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double P99 = 0.99;

    private JoinBenchmark() {}

    /** Takes the amounts of data in MiB, such as {@code 0 5120}, and measures a new cluster for each. */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        if (arguments.length == 0) {
            throw new IllegalArgumentException("the arguments must be amounts of data in MiB, such as: 0 5120");
        }
        for (String mebibytes : arguments) {
            try (Nodes nodes = Nodes.start(Store.KADMOS, NODES, JAVA)) {
                measure(nodes, Integer.parseInt(mebibytes));
            }
        }
    }

    private static void measure(Nodes nodes, int values) throws IOException, InterruptedException, ExecutionException {
        send(nodes, WARM_UP_WRITES, i -> Store.KADMOS.put("warm-up-" + i % CONNECTIONS, value(i)));
        send(nodes, CONNECTIONS, i -> new Store.Request("DELETE", "/kv/warm-up-" + i, new byte[0]));
        long beganNanos = System.nanoTime();
        send(nodes, values, i -> Store.KADMOS.put("value-" + i, value(i)));
        System.out.printf("%d MiB stored in %d s; first node: %s%n", values, since(beganNanos).toSeconds(),
                nodes.footprint());

        join(nodes, JAVA);
    }

    /** Adds a node, waits until the slots have moved, and prints their pauses. */
    static void join(Nodes nodes, List<String> java) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        nodes.join(java);
        awaitSettled(nodes, SETTLED_POLLS);
        System.out.printf("joined in %d s; %s%n", since(beganNanos).minus(POLL.multipliedBy(SETTLED_POLLS)).toSeconds(),
                pauses(nodes));
    }

    /** Waits until the new node has slots, and this many polls in succession find that none is moving. */
    static void awaitSettled(Nodes nodes, int polls) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        for (int settled = 0; settled < polls; settled = isSettled(nodes) ? settled + 1 : 0) {
            if (since(beganNanos).compareTo(PATIENCE) > 0) {
                throw new IOException("the join did not finish within " + PATIENCE);
            }
            Thread.sleep(POLL);
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    /** Sends numbered requests over several connections. */
    private static void send(Nodes nodes, int count, IntFunction<Store.Request> requests)
            throws InterruptedException, ExecutionException {
        AtomicInteger next = new AtomicInteger();
        List<Callable<Void>> connections = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS; i++) {
            int port = nodes.ports().get(i % NODES);
            connections.add(() -> {
                try (Client client = new Client(port)) {
                    for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
                        sendUntilAccepted(client, requests.apply(number));
                    }
                }
                return null;
            });
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> each : threads.invokeAll(connections)) {
                each.get();
            }
        }
    }

    private static void sendUntilAccepted(Client client, Store.Request request)
            throws IOException, InterruptedException {
        int status = client.ask(request).status();
        while (status == UNAVAILABLE || status == TIMED_OUT) {
            Thread.sleep(RETRY_AFTER);
            status = client.ask(request).status();
        }
        if (status >= FIRST_ERROR) {
            throw new IOException(request.method() + " " + request.path() + " returned " + status);
        }
    }

    /** Whether no node is moving a slot, and the new node has received some. */
    private static boolean isSettled(Nodes nodes) throws IOException {
        JsonMapper json = new JsonMapper();
        for (int port : nodes.ports()) {
            if (!json.readTree(get(port, "/cluster")).get("settled").asBoolean()) {
                return false;
            }
        }
        JsonNode all = json.readTree(get(nodes.ports().getLast(), "/cluster/nodes")).get("nodes");
        return all.size() >= nodes.ports().size()
                && all.valueStream().allMatch(node -> node.get("slots").asInt() > 0);
    }

    /** Summarizes the pause histograms of all nodes. */
    static String pauses(Nodes nodes) throws IOException {
        Map<Double, Double> buckets = new TreeMap<>();
        double seconds = 0;
        for (int port : nodes.managementPorts()) {
            for (String line : get(port, "/actuator/prometheus").lines().filter(each -> each.startsWith(PAUSE))
                    .toList()) {
                double value = Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
                if (line.startsWith(PAUSE + "_sum")) {
                    seconds += value;
                } else if (line.startsWith(PAUSE + "_bucket")) {
                    String bound = line.replaceAll(".*le=\"([^\"]+)\".*", "$1").replace("+Inf", "Infinity");
                    buckets.merge(Double.valueOf(bound), value, Double::sum);
                }
            }
        }
        double count = buckets.getOrDefault(Double.POSITIVE_INFINITY, 0.0);
        double p99 = buckets.entrySet().stream().filter(bucket -> bucket.getValue() >= P99 * count).findFirst()
                .orElseThrow().getKey();
        return "%.0f pauses, mean %.0f ms, p99 at most %.0f ms, %.0f over 1 s".formatted(count,
                MILLIS_PER_SECOND * seconds / count, MILLIS_PER_SECOND * p99,
                count - Objects.requireNonNull(buckets.get(1.0)));
    }

    static String get(int port, String path) throws IOException {
        try (Client client = new Client(port)) {
            return new String(client.ask("GET", path, new byte[0]).body(), StandardCharsets.UTF_8);
        }
    }
}
