package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures a drain, from the request until the node reports {@code drained}.
 *
 * @param values the number of values that the node handed over and read back
 */
record Departure(Duration elapsed, long values) {

    private static final Duration PATIENCE = Duration.ofHours(1);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double BYTES_PER_MEGABYTE = 1e6;

    /** Drains the node with this client port. */
    static Departure of(int port) throws IOException, InterruptedException {
        JsonMapper json = new JsonMapper();
        long beganNanos = System.nanoTime();
        try (Client client = new Client(port)) {
            while (true) {
                JsonNode drain = json.readTree(client.ask("POST", "/cluster/drain", new byte[0]).body());
                Duration elapsed = Duration.ofNanos(System.nanoTime() - beganNanos);
                if (drain.get("state").asString().equals("drained")) {
                    return new Departure(elapsed, drain.get("readBack").get("confirmed").asLong());
                }
                if (elapsed.compareTo(PATIENCE) > 0) {
                    throw new IOException("the drain does not end: " + drain);
                }
                Thread.sleep(POLL);
            }
        }
    }

    /** The slot pause metrics of the node with this management port. */
    static String pauses(int port) throws IOException {
        try (Client client = new Client(port)) {
            String metrics = new String(client.ask("GET", "/actuator/prometheus", new byte[0]).body(),
                    StandardCharsets.UTF_8);
            return String.join("\n", metrics.lines().filter(line -> line.startsWith("kadmos_slot_pause")).toList());
        }
    }

    /** Formats the drain throughput for values of this size. */
    String speed(int valueBytes) {
        double seconds = elapsed.toMillis() / MILLIS_PER_SECOND;
        return "%d values in %.1f s: %.0f a second, %.1f MB/s".formatted(values, seconds, values / seconds,
                values * valueBytes / seconds / BYTES_PER_MEGABYTE);
    }
}
