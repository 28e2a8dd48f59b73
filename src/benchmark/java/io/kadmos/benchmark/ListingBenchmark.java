package io.kadmos.benchmark;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Measures listings across deleted keys, and of folders of two sizes. */
final class ListingBenchmark {

    private static final int DELETED = 100_000;
    private static final int FOLDERS = 500;
    private static final int IN_SMALL_FOLDERS = 50_000;
    private static final int IN_LARGE_FOLDERS = 500_000;
    private static final JsonMapper JSON = new JsonMapper();

    private ListingBenchmark() {}

    static void fill(Nodes nodes) throws InterruptedException {
        BulkWriter writer = new BulkWriter(nodes.ports());
        writer.put(DELETED + 1, i -> "queue/" + (DELETED + i));
        writer.delete(DELETED, i -> "queue/" + (DELETED + i));
        writer.put(IN_SMALL_FOLDERS, i -> "small/" + i % FOLDERS + "/" + i);
        writer.put(IN_LARGE_FOLDERS, i -> "large/" + i % FOLDERS + "/" + i);
    }

    static void measure(Nodes nodes, int rounds) throws IOException {
        try (Client client = new Client(nodes.ports().getFirst())) {
            System.out.println("| ms: deleted keys | with limit=1 | small folders | large folders |");
            for (int round = 0; round < rounds; round++) {
                System.out.printf("| %d | %d | %d | %d |%n", millis(client, "queue/", 1),
                        millis(client, "queue/&limit=1", 1), millis(client, "small/&delimiter=/", FOLDERS),
                        millis(client, "large/&delimiter=/", FOLDERS));
            }
        }
    }

    /** Follows {@code next} to the end of a prefix, and checks the number of entries. */
    static long millis(Client client, String query, int expected) throws IOException {
        long startNanos = System.nanoTime();
        int entries = 0;
        String after = "";
        JsonNode page;
        do {
            page = JSON.readTree(client.ask("GET", "/kv/?prefix=" + query + after, new byte[0]).body());
            entries += page.path("keys").size() + page.path("prefixes").size();
            after = "&after=" + page.path("next").asString("");
        } while (page.hasNonNull("next"));
        if (entries != expected) {
            throw new IOException(query + " has " + entries + " entries, and ends with " + page);
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
