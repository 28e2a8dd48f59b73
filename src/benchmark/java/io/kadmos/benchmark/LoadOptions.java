package io.kadmos.benchmark;

import static java.util.Map.entry;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What is measured, from arguments like {@code work=get,put connections=32}.
 *
 * @param stores measured beside each other, in turn
 * @param nodes how many nodes of each are started
 * @param heap the heap of each node, as Java takes it behind {@code -Xmx}
 * @param works measured one after the other, in each round
 * @param connections over all nodes
 * @param rate requests a second over all connections; 0 for as many as the nodes answer
 * @param warmUpSeconds of all works together, before the first round
 * @param seconds of one work in one round
 * @param endings what happens behind the last round
 */
record LoadOptions(List<Store> stores, int nodes, String heap, List<Work> works, int connections, int rate, int keys,
        int valueBytes, int warmUpSeconds, int seconds, int rounds, List<Ending> endings) {

    /** What is measured once, for as long as a round takes. */
    enum Ending {
        /** No client asks anything. */
        IDLE,
        /** The first work through all nodes but one, which is killed after a quarter of the time. */
        KILL
    }

    private static final Map<String, String> DEFAULTS = Map.ofEntries(entry("store", "kadmos"),
            entry("nodes", "3"), entry("heap", "256m"), entry("work", "get,put,mix"),
            entry("connections", "32"), entry("rate", "0"), entry("keys", "10000"), entry("value-bytes", "100"),
            entry("warm-up", "60"), entry("seconds", "10"), entry("rounds", "3"), entry("then", ""));

    /** Parses arguments. @throws IllegalArgumentException if one is not known, or its value is no number */
    static LoadOptions parse(String... arguments) {
        Map<String, String> given = new HashMap<>(DEFAULTS);
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            if (pair.length < 2 || given.replace(pair[0], pair[1]) == null) {
                throw new IllegalArgumentException(argument + " is not known; there are " + DEFAULTS);
            }
        }
        List<Store> stores = named(Store.class, given.get("store"));
        List<Work> works = named(Work.class, given.get("work"));
        if (!stores.equals(List.of(Store.KADMOS)) && !works.stream().allMatch(Work::isCommon)) {
            throw new IllegalArgumentException("other stores are asked to get and put only, not " + works);
        }
        return new LoadOptions(stores, number(given, "nodes"), given.get("heap"), works,
                number(given, "connections"), number(given, "rate"), number(given, "keys"),
                number(given, "value-bytes"), number(given, "warm-up"), number(given, "seconds"),
                number(given, "rounds"), named(Ending.class, given.get("then")));
    }

    /** The same with as many requests as the nodes answer. */
    LoadOptions withoutRate() {
        return new LoadOptions(stores, nodes, heap, works, connections, 0, keys, valueBytes, warmUpSeconds, seconds,
                rounds, endings);
    }

    private static <E extends Enum<E>> List<E> named(Class<E> type, String names) {
        return Arrays.stream(names.split(",")).filter(name -> !name.isEmpty())
                .map(name -> Enum.valueOf(type, name.toUpperCase(Locale.ROOT).replace('-', '_'))).toList();
    }

    private static int number(Map<String, String> given, String name) {
        return Integer.parseInt(given.get(name));
    }
}
