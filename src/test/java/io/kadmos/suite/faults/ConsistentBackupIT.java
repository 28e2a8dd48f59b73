package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Invocation;
import io.kadmos.client.KadmosClient;
import io.kadmos.client.Operation;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Takes backups of five nodes while clients transfer amounts and overwrite large values, also with a dead node and
 * during a join, and restores each into an empty node. {@code -Dbackups=10} sets their number in each situation.
 */
@Tag("long")
final class ConsistentBackupIT {

    private static final int BACKUPS = Integer.getInteger("backups", 1);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final List<String> ACCOUNTS = IntStream.range(0, 8).mapToObj(i -> "accounts/" + i).toList();
    private static final List<String> LARGE = List.of("large/first", "large/second");
    private static final int LARGE_BYTES = 1_500_000;
    private static final long BALANCE = 1_000;
    /** Leaves the CPU to the nodes that start, and to other tests. */
    private static final long PAUSE_MILLIS = 200;

    private final AtomicInteger transfers = new AtomicInteger();
    /** The number in the last large value whose writes were both acknowledged. */
    private final AtomicInteger generation = new AtomicInteger();
    private volatile boolean isDone;
    private volatile boolean isBackingUp;

    @TempDir
    private Path directory;

    @Test
    void everyBackupRestoresTheStateOfOneMoment() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("a", "b", "c", "d", "e"));
                RunningGateway target = RunningGateway.start("--kadmos.limits.max-value-bytes=4MB",
                        "--kadmos.http.request-deadline=20s");
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.form();
            try (KadmosClient kadmos = connect("http://" + cluster.node("a").address())) {
                kadmos.transact(ACCOUNTS.stream().map(key -> Operation.put(key, Long.toString(BALANCE))).toList());
                List<Future<?>> clients = List.of(threads.submit(() -> transfer(kadmos, new SplittableRandom(1))),
                        threads.submit(() -> transfer(kadmos, new SplittableRandom(2))),
                        threads.submit(() -> overwrite(kadmos)));
                backUpInEachSituation(cluster, "http://127.0.0.1:" + target.port("local.server.port"));
                isDone = true;
                for (Future<?> client : clients) {
                    client.get();
                }
            } catch (Exception | AssertionError e) {
                throw new AssertionError(cluster.tails(), e);
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private void backUpInEachSituation(ProcessCluster cluster, String target) throws Exception {
        await().atMost(TIMEOUT).until(() -> generation.get() > 0);
        backUp(cluster, "on five nodes", target);
        cluster.node("e").kill();
        backUp(cluster, "with a dead node", target);
        cluster.node("e").start();
        cluster.addJoiner("f").start();
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> cluster.node("a").cluster("/nodes").get("nodes").valueStream()
                        .anyMatch(node -> node.get("name").asString().equals("f") && node.get("slots").asInt() > 0));
        backUp(cluster, "after a join has begun", target);
    }

    private void backUp(ProcessCluster cluster, String situation, String target) throws Exception {
        for (int i = 0; i < BACKUPS; i++) {
            isBackingUp = true;
            int before = transfers.get();
            await().atMost(TIMEOUT).until(() -> transfers.get() > before + 2);
            int acknowledged = generation.get();
            ProcessNode through = cluster.nodes().get(i % 4);
            String file = directory.resolve("backup.ndjson").toString();
            Json backup = Invocation.of(Map.of("KADMOS_URL", "http://" + through.address()), "backup", file, "--json")
                    .json();
            isBackingUp = false;
            System.out.printf("%s: %s, %d transfers, %s misplaced slots%n", situation, backup, transfers.get(),
                    through.cluster("").at("/placement/misplacedSlots"));
            assertThat(backup.isTrue("consistent")).as(situation).isTrue();
            assertThat(Invocation.of(Map.of("KADMOS_URL", target), "restore", file, "--json").json().number("imported"))
                    .isEqualTo(ACCOUNTS.size() + LARGE.size());
            checkAndEmpty(target, acknowledged);
        }
    }

    private static void checkAndEmpty(String target, int acknowledged) {
        try (KadmosClient restored = connect(target)) {
            assertThat(ACCOUNTS.stream().mapToLong(key -> Long.parseLong(restored.get(key).orElseThrow().text())).sum())
                    .isEqualTo(BALANCE * ACCOUNTS.size());
            List<String> values = LARGE.stream().map(key -> restored.get(key).orElseThrow().text()).toList();
            List<Integer> numbers = values.stream().map(value -> Integer.valueOf(value.substring(0, 10))).toList();
            assertThat(numbers.stream().map(ConsistentBackupIT::large).toList().equals(values)).as("intact").isTrue();
            assertThat(numbers.getLast()).isGreaterThanOrEqualTo(acknowledged).isBetween(numbers.getFirst() - 1,
                    numbers.getFirst());
            Stream.concat(ACCOUNTS.stream(), LARGE.stream()).forEach(restored::delete);
        }
    }

    private int transfer(KadmosClient kadmos, SplittableRandom random) throws InterruptedException {
        while (!isDone) {
            int from = random.nextInt(ACCOUNTS.size());
            List<String> keys = List.of(ACCOUNTS.get(from),
                    ACCOUNTS.get((from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size()));
            long amount = random.nextLong(1, 100);
            kadmos.updateAll(keys, values -> {
                values.compute(keys.getFirst(), (_, old) -> Long.toString(Long.parseLong(old) - amount));
                values.compute(keys.getLast(), (_, old) -> Long.toString(Long.parseLong(old) + amount));
            });
            transfers.incrementAndGet();
            Thread.sleep(isBackingUp ? 0 : PAUSE_MILLIS);
        }
        return transfers.get();
    }

    private int overwrite(KadmosClient kadmos) throws InterruptedException {
        while (!isDone) {
            LARGE.forEach(key -> kadmos.put(key, large(generation.get() + 1)));
            generation.incrementAndGet();
            Thread.sleep(isBackingUp ? 0 : 5 * PAUSE_MILLIS);
        }
        return generation.get();
    }

    private static String large(int number) {
        return String.format(Locale.ROOT, "%010d", number).repeat(LARGE_BYTES / 10);
    }

    private static KadmosClient connect(String url) {
        return KadmosClient.builder(url).retryFor(TIMEOUT).build();
    }
}
