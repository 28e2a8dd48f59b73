package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The requests of the busy client in {@link FairnessBenchmark}. No two concurrent requests write the same key. */
enum ExpensiveWork {
    /** A page of 1,000 keys with values. */
    PAGES,
    /** A transaction of 100 puts. */
    TRANSACTIONS,
    /** A batch of 1,000 puts, which counts by its successful lines. etcd has none. */
    BATCHES,
    /** A single PUT, which is expensive only in its numbers. */
    PUTS;

    static final int PAGE_KEYS = 1_000;
    static final int TRANSACTION_KEYS = 100;
    static final String VALUE = base64("x".repeat(1_000));

    private static final int OK = 200;

    /** The request for one of several sets of keys. */
    Store.Request request(Store store, int set) {
        IntFunction<String> key = index -> "w/" + set + "/" + index;
        return switch (this) {
            case PAGES -> store.isKadmos()
                    ? new Store.Request("GET", "/kv/?prefix=p/&values&limit=" + PAGE_KEYS, new byte[0])
                    : post("/v3/kv/range", "{\"key\":\"" + base64("p/") + "\",\"range_end\":\"" + base64("p0") + "\"}");
            case TRANSACTIONS -> transaction(store, key);
            case BATCHES -> post("/kv/", IntStream.range(0, PAGE_KEYS).mapToObj(index -> put(key.apply(index)) + "\n")
                    .collect(Collectors.joining()));
            case PUTS -> store.put(key.apply(0), VALUE.getBytes(StandardCharsets.US_ASCII));
        };
    }

    /** The successes in a response. A page counts as the share of its keys that it has. */
    double successes(Client.Answer response) {
        if (response.status() / 100 != 2) {
            return 0;
        }
        return switch (this) {
            case PAGES -> (double) count(response, "\"value\":") / PAGE_KEYS;
            case TRANSACTIONS, PUTS -> 1;
            case BATCHES -> count(response, "\"status\":20");
        };
    }

    /** Writes 100 keys of 1 KB. */
    static Store.Request transaction(Store store, IntFunction<String> key) {
        var keys = IntStream.range(0, TRANSACTION_KEYS).mapToObj(key);
        return store.isKadmos()
                ? post("/txn", keys.map(ExpensiveWork::put).collect(Collectors.joining(",", "{\"then\":[", "]}")))
                : post("/v3/kv/txn",
                        keys.map(each -> "{\"request_put\":{\"key\":\"" + base64(each) + "\",\"value\":\"" + VALUE
                                + "\"}}")
                                .collect(Collectors.joining(",", "{\"success\":[", "]}")));
    }

    /** Writes keys with a prefix and the numbers from 0, in hundreds. A cold cluster may need several attempts. */
    static void fill(Store store, Client client, String headers, String prefix, int keys) throws IOException {
        int failures = 0;
        for (int first = 0; first < keys;) {
            int from = first;
            Store.Request request = transaction(store, index -> prefix + (from + index));
            if (client.ask(request.method(), request.path(), headers, request.body()).status() == OK) {
                first += TRANSACTION_KEYS;
            } else if (++failures > TRANSACTION_KEYS) {
                throw new IOException("the keys cannot be written");
            }
        }
    }

    static Store.Request post(String path, String body) {
        return new Store.Request("POST", path, body.getBytes(StandardCharsets.US_ASCII));
    }

    static int count(Client.Answer response, String text) {
        String body = new String(response.body(), StandardCharsets.ISO_8859_1);
        int count = 0;
        for (int at = body.indexOf(text); at >= 0; at = body.indexOf(text, at + 1)) {
            count++;
        }
        return count;
    }

    private static String put(String key) {
        return "{\"put\":\"" + key + "\",\"value\":\"" + VALUE + "\"}";
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
