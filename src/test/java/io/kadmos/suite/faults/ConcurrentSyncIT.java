package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.format.Json;
import io.kadmos.testing.ProcessCluster;

/** Three publishers replace one prefix while a node is killed and returns. Every snapshot has one whole publication. */
@Tag("long")
final class ConcurrentSyncIT {

    private static final int COMMON_FILES = 8;
    private static final int PUBLICATIONS = 10;

    private final AtomicInteger published = new AtomicInteger();
    private final AtomicInteger snapshots = new AtomicInteger();
    private volatile boolean isDone;

    @TempDir
    private Path directory;

    @Test
    void noSnapshotShowsHalfOfASync() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("a", "b", "c"),
                ProcessCluster.LONG_DEADLINE)
                .withFewSlots(); ExecutorService threads = Executors.newCachedThreadPool()) {
            cluster.form();
            List<String> urls = cluster.nodes().stream().map(node -> "http://" + node.address()).toList();
            List<Future<?>> clients = new ArrayList<>();
            try {
                for (int i = 0; i < urls.size(); i++) {
                    Map<String, String> environment = Map.of("KADMOS_URL", urls.get(i) + "," + urls.get((i + 1) % 3));
                    String name = "publisher" + i;
                    clients.add(threads.submit(() -> publish(name, environment)));
                }
                clients.add(threads.submit(() -> read(Map.of("KADMOS_URL", String.join(",", urls)))));
                awaitProgress(clients);
                cluster.node("a").kill();
                awaitProgress(clients);
                cluster.node("a").start();
                cluster.node("a").awaitReady();
                awaitProgress(clients);
            } finally {
                isDone = true;
            }
            for (Future<?> client : clients) {
                client.get();
            }
        }
    }

    private void awaitProgress(List<Future<?>> clients) {
        published.set(0);
        snapshots.set(0);
        await().atMost(Duration.ofMinutes(5)).until(() -> clients.stream().anyMatch(Future::isDone)
                || (published.get() >= PUBLICATIONS && snapshots.get() >= PUBLICATIONS));
    }

    /** Each publication changes the common files, adds a file of its own, and removes that of its predecessor. */
    private int publish(String name, Map<String, String> environment) throws IOException, InterruptedException {
        int round = 0;
        for (; !isDone; round++) {
            String id = name + "-" + round;
            Path source = Files.createDirectory(directory.resolve(id));
            for (int i = 0; i <= COMMON_FILES; i++) {
                Files.writeString(source.resolve(i == 0 ? id : "common" + i), id);
            }
            Invocation sync = Invocation.of(environment, "sync", source.toString(), "kv:app/", "--delete",
                    "--retry-for=120");
            assertThat(sync.exitCode()).as(sync.err()).isIn(0, 4);
            published.addAndGet(sync.out().isEmpty() ? 0 : 1);
            Thread.sleep(100);
        }
        return round;
    }

    private void read(Map<String, String> environment) {
        while (!isDone) {
            List<String> values = Invocation
                    .of(environment, "list", "app/", "--snapshot", "--json", "--values", "--retry-for=120").succeeded()
                    .lines().map(line -> Json.parse(line).orElseThrow().text("value")).toList();
            if (!values.isEmpty()) {
                assertThat(values).hasSize(COMMON_FILES + 1).containsOnly(values.getFirst());
                snapshots.incrementAndGet();
            }
        }
    }
}
