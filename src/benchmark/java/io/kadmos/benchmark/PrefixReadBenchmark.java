package io.kadmos.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the CPU time per key that three nodes need to return all values of a prefix. The arguments are the stores,
 * as in {@code kadmos-released,kadmos-uncached,etcd}, the reads out of {@code listing,mirror,export}, the number of
 * keys, the number of rounds, and options for the nodes' JVMs. The first round warms the nodes up.
 */
public final class PrefixReadBenchmark {

    private static final int VALUE_BYTES = 100;
    /** The most operations that etcd accepts in a transaction. */
    private static final int ETCD_BATCH = 128;
    private static final int OK = 200;
    private static final int FIRST_OPTION = 4;
    private static final long SETTLE_MILLIS = 3_000;
    private static final Pattern VALUE = Pattern.compile("\"value\":\"");

    private final Nodes nodes;
    private final int keys;

    private PrefixReadBenchmark(Nodes nodes, int keys) {
        this.nodes = nodes;
        this.keys = keys;
    }

    /** Prints one line for each store, round and read. */
    public static void main(String[] arguments) throws Exception {
        List<String> java = List.of(arguments).subList(FIRST_OPTION, arguments.length);
        for (String name : arguments[0].split(",", -1)) {
            Store store = Store.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
            try (Nodes nodes = Nodes.start(store, 3, java)) {
                new PrefixReadBenchmark(nodes, Integer.parseInt(arguments[2])).run(store,
                        List.of(arguments[1].split(",", -1)), Integer.parseInt(arguments[3]));
            }
        }
    }

    private void run(Store store, List<String> reads, int rounds) throws Exception {
        if (store.isKadmos()) {
            new BulkWriter(nodes.ports()).put(keys, PrefixReadBenchmark::key);
        } else {
            fillEtcd();
        }
        Thread.sleep(SETTLE_MILLIS);
        for (int round = 0; round < rounds; round++) {
            for (String read : store.isKadmos() ? reads : List.of("range")) {
                measure(store.label() + ", round " + round + ", " + read, () -> read(read));
            }
        }
    }

    private void measure(String name, Callable<Long> read) throws Exception {
        CpuTime before = CpuTime.of(nodes.pids());
        long startNanos = System.nanoTime();
        long values = read.call();
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (values != keys) {
            throw new IOException(name + " has " + values + " values instead of " + keys);
        }
        System.out.println(name + ": " + millis + " ms, CPU microseconds per key "
                + CpuTime.of(nodes.pids()).since(before).describe(keys * (double) TimeUnit.MICROSECONDS.toNanos(1)));
    }

    /** Returns the number of values in the response. */
    private long read(String read) throws IOException {
        return switch (read) {
            case "listing" -> stream("/kv/?prefix=p/&values=true", "application/x-ndjson");
            case "mirror" -> stream("/kv/?prefix=p/&follow&initial&values=true", "text/event-stream");
            case "export" -> stream("/cluster/export", "application/x-ndjson");
            case "range" -> VALUE.matcher(askEtcd("range",
                    "{\"key\":\"" + base64("p/") + "\",\"range_end\":\"" + base64("p0") + "\"}")).results().count();
            default -> throw new IllegalArgumentException("a read must be listing, mirror or export, not " + read);
        };
    }

    private long stream(String target, String type) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI
                .create("http://127.0.0.1:" + nodes.ports().getFirst() + target).toURL().openConnection();
        connection.setRequestProperty("Accept", type);
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
            return lines.lines().takeWhile(line -> !line.equals("event: synced")).filter(VALUE.asPredicate()).count();
        } finally {
            connection.disconnect();
        }
    }

    private void fillEtcd() throws IOException {
        for (int first = 0; first < keys; first += ETCD_BATCH) {
            askEtcd("txn", IntStream.range(first, Math.min(keys, first + ETCD_BATCH))
                    .mapToObj(i -> "{\"request_put\":{\"key\":\"" + base64(key(i)) + "\",\"value\":\""
                            + Base64.getEncoder().encodeToString(Session.value(i, VALUE_BYTES)) + "\"}}")
                    .collect(Collectors.joining(",", "{\"success\":[", "]}")));
        }
    }

    private String askEtcd(String method, String json) throws IOException {
        try (Client client = new Client(nodes.ports().getFirst())) {
            Client.Answer response = client.ask("POST", "/v3/kv/" + method, json.getBytes(StandardCharsets.US_ASCII));
            String body = new String(response.body(), StandardCharsets.US_ASCII);
            if (response.status() != OK) {
                throw new IOException("etcd rejects " + method + ": " + body);
            }
            return body;
        }
    }

    private static String key(int index) {
        return "p/" + index;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
