package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads, writes and deletes many keys in the way that a store is best at, for {@link ManyKeysBenchmark}. Keys and
 * values are ASCII text that needs no escaping, and prefixes end with a slash or a digit.
 */
record ManyKeysClient(Store store, List<Integer> ports) {

    private static final JsonMapper JSON = new JsonMapper();
    private static final int WRITERS = 4;
    private static final int BATCH_LINES = 1_000;
    /** The most operations that etcd accepts in a transaction. */
    private static final int ETCD_OPERATIONS = 128;
    private static final int FIRST_ERROR = 300;

    void put(Map<String, String> values) throws InterruptedException {
        List<Store.Request> requests = values.entrySet().stream()
                .map(each -> store.isKadmos()
                        ? "{\"put\":\"" + each.getKey() + "\",\"text\":\"" + each.getValue() + "\"}"
                        : "{\"request_put\":{\"key\":\"" + base64(each.getKey()) + "\",\"value\":\""
                                + base64(each.getValue()) + "\"}}")
                .gather(Gatherers.windowFixed(store.isKadmos() ? BATCH_LINES : ETCD_OPERATIONS)).map(this::batch)
                .toList();
        new BulkWriter(ports, WRITERS).send(requests.size(), requests::get);
    }

    private Store.Request batch(List<String> operations) {
        return store.isKadmos()
                ? ExpensiveWork.post("/kv/", String.join("\n", operations))
                : ExpensiveWork.post("/v3/kv/txn",
                        operations.stream().collect(Collectors.joining(",", "{\"success\":[", "]}")));
    }

    /**
     * Lists a prefix in pages. etcd gets one request, because it counts the rest of the range for every page.
     *
     * @param options further query parameters for Kadmos
     * @return empty values if none are requested
     */
    Map<String, String> list(String prefix, boolean withValues, String options) throws IOException {
        Map<String, String> found = new LinkedHashMap<>();
        if (!store.isKadmos()) {
            send(ExpensiveWork.post("/v3/kv/range", "{" + range(prefix) + ",\"keys_only\":" + !withValues + "}"))
                    .path("kvs").forEach(entry -> found.put(decode(entry, "key"), decode(entry, "value")));
            return found;
        }
        String first = "/kv/?prefix=" + prefix + "&values=" + withValues + options;
        for (String path = first; path != null;) {
            JsonNode page = send(new Store.Request("GET", path, new byte[0]));
            page.path("keys").forEach(entry -> found.put(entry.path("key").asString(), decode(entry, "value")));
            path = page.hasNonNull("next") ? first + "&after=" + page.path("next").asString() : null;
        }
        return found;
    }

    /** Deletes a prefix. Kadmos does so with the command of the cluster's own version. */
    void delete(String prefix) throws IOException, InterruptedException {
        if (!store.isKadmos()) {
            send(ExpensiveWork.post("/v3/kv/deleterange", "{" + range(prefix) + "}"));
            return;
        }
        List<String> command = new ArrayList<>(List.of(Store.JAVA, "-jar",
                store == Store.KADMOS_RELEASED ? System.getProperty("released.jar") : Store.JAR));
        command.addAll(List.of("delete", "--prefix", prefix, "--yes", "--url", "http://127.0.0.1:" + ports.getFirst()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("kadmos delete has failed: " + output);
        }
    }

    private JsonNode send(Store.Request request) throws IOException {
        try (Client client = new Client(ports.getFirst())) {
            Client.Answer response = client.ask(request);
            if (response.status() >= FIRST_ERROR) {
                throw new IOException(request.path() + ": " + new String(response.body(), StandardCharsets.UTF_8));
            }
            return JSON.readTree(response.body());
        }
    }

    private static String range(String prefix) {
        return "\"key\":\"" + base64(prefix) + "\",\"range_end\":\"" + base64(prefix + "\u007f") + "\"";
    }

    private static String decode(JsonNode entry, String field) {
        return new String(Base64.getDecoder().decode(entry.path(field).asString("")), StandardCharsets.US_ASCII);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
