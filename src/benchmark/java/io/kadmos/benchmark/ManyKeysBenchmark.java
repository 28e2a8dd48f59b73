package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * Measures the CPU time per key, without the JIT, that a cluster needs to list, write and delete many keys. All stores
 * run side by side in alternating rounds, and every result is checked. The arguments are the stores, as in
 * {@code kadmos-uncached,kadmos-released,etcd}, and the numbers of nodes, keys, bytes per value and rounds.
 */
public final class ManyKeysBenchmark {

    private static final int SNAPSHOT_KEYS = 1_000;
    /** Each round of writes has this fraction of the keys. */
    private static final int WRITTEN_FRACTION = 5;
    /** Lets the slowest replica finish, so that its work counts. */
    private static final Duration SETTLE = Duration.ofSeconds(1);
    private static final double NANOS_PER_MICRO = 1e3;

    private final Map<ManyKeysClient, Nodes> clusters = new LinkedHashMap<>();
    /** Microseconds per key, by operation, store and round. */
    private final Map<String, Map<Store, List<Double>>> costs = new LinkedHashMap<>();
    private final int keys;
    private final int valueBytes;
    private final int rounds;

    @FunctionalInterface
    private interface Round {

        void run(ManyKeysClient client, int number) throws Exception;
    }

    private ManyKeysBenchmark(int keys, int valueBytes, int rounds) {
        this.keys = keys;
        this.valueBytes = valueBytes;
        this.rounds = rounds;
    }

    /** Prints the mean of the later half of the rounds for each operation and store. */
    public static void main(String[] arguments) throws Exception {
        ManyKeysBenchmark benchmark = new ManyKeysBenchmark(Integer.parseInt(arguments[2]),
                Integer.parseInt(arguments[3]), Integer.parseInt(arguments[4]));
        try {
            for (String name : arguments[0].split(",", -1)) {
                Store store = Store.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
                Nodes nodes = Nodes.start(store, Integer.parseInt(arguments[1]), List.of("-Xmx512m"));
                benchmark.clusters.put(new ManyKeysClient(store, nodes.ports()), nodes);
            }
            benchmark.run();
            benchmark.print();
        } finally {
            for (Nodes nodes : benchmark.clusters.values()) {
                nodes.close();
            }
        }
    }

    private void run() throws Exception {
        Map<String, String> created = values("data/", keys, 0);
        repeat(1, (client, _) -> client.put(created));
        repeat(rounds, (client, _) -> read(client, created));
        repeat(rounds, this::write);
        Map<String, String> overwritten = values("data/", keys, 1);
        repeat(1, (client, _) -> client.put(overwritten));
        repeat(rounds, (client, _) -> measure("the same, after overwrites", client,
                () -> check(client.list("data/", true, ""), overwritten)));
    }

    private void read(ManyKeysClient client, Map<String, String> data) throws Exception {
        measure("listing of keys", client, () -> check(client.list("data/", false, ""),
                data.keySet().stream().collect(Collectors.toMap(key -> key, _ -> ""))));
        measure("snapshot of 1,000 keys", client, () -> {
            Map<String, String> found = new LinkedHashMap<>();
            for (int i = 0; i * SNAPSHOT_KEYS < keys; i++) {
                found.putAll(client.list("data/%04d".formatted(i), true, "&consistency=snapshot"));
            }
            return check(found, data);
        });
        measure("listing with values", client, () -> check(client.list("data/", true, ""), data));
    }

    private void write(ManyKeysClient client, int round) throws Exception {
        String prefix = "round-" + round + "/";
        int count = keys / WRITTEN_FRACTION;
        for (int salt = 0; salt < 2; salt++) {
            Map<String, String> values = values(prefix, count, salt);
            measure(salt == 0 ? "batch of new keys" : "batch of overwrites", client, () -> {
                client.put(values);
                return count;
            });
        }
        check(client.list(prefix, true, ""), values(prefix, count, 1));
        measure("deletion of a prefix", client, () -> {
            client.delete(prefix);
            return count;
        });
        check(client.list(prefix, false, ""), Map.of());
    }

    private void repeat(int times, Round round) throws Exception {
        List<ManyKeysClient> clients = List.copyOf(clusters.keySet());
        for (int number = 0; number < times; number++) {
            for (ManyKeysClient client : number % 2 == 0 ? clients : clients.reversed()) {
                round.run(client, number);
            }
        }
    }

    /** @param work returns its number of keys */
    private void measure(String name, ManyKeysClient client, Callable<Integer> work) throws Exception {
        List<Long> pids = clusters.get(client).pids();
        CpuTime before = CpuTime.of(pids);
        int count = work.call();
        Thread.sleep(SETTLE);
        costs.computeIfAbsent(name, _ -> new LinkedHashMap<>()).computeIfAbsent(client.store(), _ -> new ArrayList<>())
                .add(CpuTime.of(pids).since(before).nanosWithoutJit() / NANOS_PER_MICRO / count);
    }

    private void print() {
        System.out.println("CPU microseconds per key on all nodes: mean (lowest to highest)");
        costs.forEach((name, stores) -> stores.forEach((store, all) -> {
            var later = all.stream().skip(rounds / 2).mapToDouble(Double::doubleValue).summaryStatistics();
            System.out.printf(Locale.ROOT, "%s, %s: %.1f (%.1f to %.1f)%n", name, store.label(), later.getAverage(),
                    later.getMin(), later.getMax());
        }));
    }

    private Map<String, String> values(String prefix, int count, int salt) {
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            values.put(prefix + "%07d".formatted(i),
                    new String(Session.value(2 * i + salt, valueBytes), StandardCharsets.US_ASCII));
        }
        return values;
    }

    private static int check(Map<String, String> found, Map<String, String> expected) throws IOException {
        if (!found.equals(expected)) {
            throw new IOException("a listing of " + found.size() + " keys differs from the " + expected.size()
                    + " keys that were written");
        }
        return found.size();
    }
}
