package io.kadmos.benchmark;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Describes a cluster and its measurements. Parsed from arguments like {@code work=get,put connections=32}.
 *
 * <p>
 * {@code store}, {@code work}, {@code setup} and {@code then} take lists of the constants of {@link Store},
 * {@link Work}, {@link Setup} and {@link Ending}, in lower case with hyphens, as in {@code store=kadmos,etcd-grpc}.
 * {@code setup=tls} needs {@code openssl}, and gives Kadmos a token too. Lists such as {@code nodes=3,5} or
 * {@code keys=1000,100000} measure several clusters in turn. Compaction that remains after a round is not counted.
 *
 * @param nodes the number of nodes to start
 * @param java JVM options for each Kadmos node, added after those in {@code jvm.options}; {@code -Dkadmos...} is a
 *     setting
 * @param works the workloads, measured sequentially in each round
 * @param connections the total across all nodes
 * @param rate requests per second across all connections; 0 for unlimited. At a fixed rate, a connection has one
 *     request at a time, and latency counts from when the request was due
 * @param warmUpSeconds the longest warm-up time of all workloads together. The warm-up ends earlier after a minute in
 *     which the JIT took under 5% of the CPU time, but with keyed writes not before 15 minutes
 * @param seconds the duration of one workload in one round
 * @param setup the steps before the warm-up
 * @param endings the scenarios to run after the last round
 */
record LoadOptions(Store store, int nodes, List<String> java, List<Work> works, int connections, int rate, int keys,
        int valueBytes, int warmUpSeconds, int seconds, int rounds, List<Setup> setup, List<Ending> endings) {

    /** A scenario that is measured once, for the duration of one round. */
    enum Ending {
        /** No client sends requests. */
        IDLE,
        /** One client sends 200 keyed writes per second, for as many rounds as the workloads. */
        ONE_WRITER,
        /** The first workload through each routing of a {@link Balancer}, for as many rounds as the workloads. */
        BALANCER,
        /** The first workload at the optimal number of clients, then at far more than the nodes admit. */
        OVERLOAD,
        /** The first workload through all nodes but one, which is killed after a quarter of the time. */
        KILL,
        /** The first workload through all nodes but one, which drains meanwhile. */
        DRAIN
    }

    private static final Map<String, String> DEFAULTS = Map.ofEntries(entry("store", "kadmos"),
            entry("nodes", "3"), entry("java", ""), entry("work", "get,put,mix"),
            entry("connections", "32"), entry("rate", "0"), entry("keys", "10000"), entry("value-bytes", "100"),
            entry("warm-up", "60"), entry("seconds", "10"), entry("rounds", "3"), entry("setup", ""),
            entry("then", ""));

    /**
     * Parses arguments. Lists of values for {@code store}, {@code nodes} and {@code keys} produce one cluster for each
     * combination.
     *
     * @throws IllegalArgumentException if an argument is unknown, or its value is not a number
     */
    static List<LoadOptions> parse(String... arguments) {
        Map<String, String> given = new HashMap<>(DEFAULTS);
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            if (pair.length < 2 || given.replace(pair[0], pair[1]) == null) {
                throw new IllegalArgumentException(argument + " is not known; there are " + DEFAULTS);
            }
        }
        List<Store> stores = named(Store.class, given.get("store"));
        List<Work> works = named(Work.class, given.get("work"));
        if (!stores.stream().allMatch(store -> works.stream().allMatch(work -> work.runsOn(store)))) {
            throw new IllegalArgumentException("each of " + stores + " must support all of " + works);
        }
        if (works.contains(Work.BATCH) && number(given, "value-bytes") > Session.MAX_BYTES_IN_A_LINE) {
            throw new IllegalArgumentException("batches have values of up to " + Session.MAX_BYTES_IN_A_LINE);
        }
        List<LoadOptions> clusters = new ArrayList<>();
        for (Store store : stores) {
            words(given.get("nodes")).forEach(nodes -> words(given.get("keys")).forEach(
                    keys -> clusters.add(of(store, Integer.parseInt(nodes), Integer.parseInt(keys), given))));
        }
        return clusters;
    }

    private static LoadOptions of(Store store, int nodes, int keys, Map<String, String> given) {
        return new LoadOptions(store, nodes, words(given.get("java")), named(Work.class, given.get("work")),
                number(given, "connections"), number(given, "rate"), keys, number(given, "value-bytes"),
                number(given, "warm-up"), number(given, "seconds"), number(given, "rounds"),
                named(Setup.class, given.get("setup")), named(Ending.class, given.get("then")));
    }

    /** A label that distinguishes this cluster from the others in a run. */
    String name() {
        return store + ", " + nodes + " nodes, " + keys + " keys";
    }

    /** A copy with this number of connections and an unlimited request rate. */
    LoadOptions withoutRate(int clients) {
        return withRate(clients, 0);
    }

    LoadOptions withRate(int clients, int perSecond) {
        return new LoadOptions(store, nodes, java, works, clients, perSecond, keys, valueBytes, warmUpSeconds, seconds,
                rounds,
                setup, endings);
    }

    static <E extends Enum<E>> List<E> named(Class<E> type, String names) {
        return words(names).stream()
                .map(name -> Enum.valueOf(type, name.toUpperCase(Locale.ROOT).replace('-', '_'))).toList();
    }

    private static List<String> words(String list) {
        return Arrays.stream(list.split(",")).filter(word -> !word.isEmpty()).toList();
    }

    private static int number(Map<String, String> given, String name) {
        return Integer.parseInt(given.get(name));
    }
}
