package io.kadmos.observability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.http.RunningGateway;

/** Tests that client input never becomes a metric label: keys, paths and methods do not add time series. */
@Tag("long")
final class SeriesIT {

    private static final int KEYS = 20_000;
    /** The number of keys that are sent in batch requests. */
    private static final int BATCHED = 60_000;
    private static final int BATCH = 1_000;
    private static final int PATHS = 20_000;
    private static final int CLIENTS = 24;
    private static final List<String> ODD_METHODS = List.of("BREW", "PROPFIND", "POST", "OPTIONS");

    @Test
    void aHundredThousandKeysAndPathsAddNoSeries() throws InterruptedException {
        try (RunningGateway gateway = RunningGateway.start("--kadmos.http.request-deadline=30s")) {
            touch(gateway, 0);
            Set<String> before = series(gateway);

            inParallel(KEYS, i -> {
                if (i % 4 == 0) {
                    gateway.put("/kv/key/" + i, "value");
                } else {
                    gateway.get("/kv/key/" + i);
                }
            });
            inParallel(BATCHED / BATCH, i -> write(gateway, KEYS + i * BATCH));
            inParallel(PATHS, i -> touch(gateway, i));

            Set<String> after = series(gateway);
            System.out.println("series before " + (KEYS + BATCHED) + " keys and " + PATHS + " paths: " + before.size()
                    + ", after: " + after.size());
            assertThat(after).containsExactlyInAnyOrderElementsOf(before);
        }
    }

    private static void write(RunningGateway gateway, int first) {
        String lines = IntStream.range(first, first + BATCH)
                .mapToObj(i -> "{\"put\":\"key/" + i + "\",\"text\":\"value\"}\n").collect(Collectors.joining());
        gateway.send("POST", "/kv/", lines, "Content-Type: application/x-ndjson");
    }

    /** One request of every kind that clients can vary. */
    private static void touch(RunningGateway gateway, int i) {
        switch (i % 5) {
            case 0 -> gateway.get("/nowhere/" + i);
            case 1 -> gateway.get("/cluster/placement?key=key-" + i);
            case 2 -> gateway.send(ODD_METHODS.get(i / 5 % ODD_METHODS.size()), "/kv/key/" + i, "");
            case 3 -> gateway.get("/kv/refused/../at/the/edge/" + i);
            default -> gateway.management("/nowhere/" + i);
        }
        if (i == 0) {
            gateway.put("/kv/key/0", "value");
            gateway.put("/kv/key/0", "value");
            gateway.get("/kv/key/0");
            gateway.get("/kv/absent");
            gateway.get("/kv/");
            write(gateway, 0);
            List.of(1, 3, 4).forEach(kind -> touch(gateway, kind));
            ODD_METHODS.forEach(method -> gateway.send(method, "/kv/key/0", ""));
            gateway.send("PROPFIND", "/kv/absent", ""); // another status than for a key that exists
        }
    }

    private static void inParallel(int count, IntConsumer request) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        Semaphore ended = new Semaphore(0);
        AtomicInteger done = new AtomicInteger();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int client = 0; client < CLIENTS; client++) {
                clients.execute(() -> {
                    for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                        request.accept(i);
                        done.incrementAndGet();
                    }
                    ended.release();
                });
            }
            ended.acquire(CLIENTS);
        }
        assertThat(done).hasValue(count);
    }

    /** Excludes the JVM's own series, which depend on the kinds of garbage collection that have occurred. */
    private static Set<String> series(RunningGateway gateway) {
        return gateway.management("/actuator/prometheus").body().lines()
                .filter(line -> !line.startsWith("#") && !line.startsWith("jvm_"))
                .map(line -> line.substring(0, line.lastIndexOf(' '))).collect(Collectors.toSet());
    }
}
