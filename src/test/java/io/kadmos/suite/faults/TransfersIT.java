package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.client.KadmosClient;
import io.kadmos.client.Operation;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Transfers between accounts through the Java client, while five nodes are killed in turn. Each transfer also counts
 * itself in a key of its client, so a transfer that is lost or applied twice shows in that client's next transfer.
 */
@Tag("long")
final class TransfersIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final List<String> ACCOUNTS = IntStream.range(0, 8).mapToObj(i -> "accounts/" + i).toList();
    private static final long BALANCE = 1000;
    private static final int WRITERS = 4;
    /** The last client only reads. */
    private static final int CLIENTS = WRITERS + 1;
    /** The first step may have begun before the event that precedes it. */
    private static final int STEPS = 2;
    /** The pause between the steps of a client while a node starts, which leaves the CPU to that node. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(CLIENTS);
    /** The sum of the acknowledged transfers of each account. */
    private final AtomicLongArray moved = new AtomicLongArray(ACCOUNTS.size());
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile CountDownLatch started = new CountDownLatch(0);
    private volatile boolean isDone;

    @Test
    void everyTransferIsAtomicAndAppliedOnceWhileNodesAreKilled(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("a", "b", "c", "d", "e")).withFewSlots();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.form();
            try (KadmosClient kadmos = connect(cluster, 0)) {
                kadmos.transact(ACCOUNTS.stream().map(key -> Operation.put(key, Long.toString(BALANCE))).toList());
                IntStream.range(0, CLIENTS).forEach(id -> clients.add(threads.submit(() -> run(cluster, id))));
                killInTurn(cluster);
                isDone = true;
                for (Future<?> client : clients) {
                    client.get();
                }
                assertEachTransferIsAppliedOnce(kadmos);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("after the steps " + acknowledged + "\n" + cluster.tails(), e);
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private void killInTurn(ProcessCluster cluster) throws Exception {
        awaitProgressOfEveryClient();
        for (ProcessNode node : cluster.nodes()) {
            node.kill();
            awaitProgressOfEveryClient();
            started = new CountDownLatch(1);
            node.start();
            node.awaitReady();
            started.countDown();
            awaitProgressOfEveryClient();
        }
    }

    private void awaitProgressOfEveryClient() {
        int[] before = IntStream.range(0, CLIENTS).map(acknowledged::get).toArray();
        long began = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> {
            for (Future<?> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            return IntStream.range(0, CLIENTS).allMatch(id -> acknowledged.get(id) >= before[id] + STEPS);
        });
        System.out.printf("%s: every client made progress in %d ms; steps %s%n", Instant.now(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began), acknowledged);
    }

    private int run(ProcessCluster cluster, int id) throws InterruptedException {
        SplittableRandom random = new SplittableRandom(id);
        try (KadmosClient kadmos = connect(cluster, id)) {
            while (!isDone) {
                if (id < WRITERS) {
                    transfer(kadmos, id, random);
                } else {
                    assertThat(balances(kadmos).stream().mapToLong(Long::longValue).sum())
                            .isEqualTo(BALANCE * ACCOUNTS.size());
                }
                acknowledged.incrementAndGet(id);
                var _ = started.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
        return acknowledged.get(id);
    }

    private void transfer(KadmosClient kadmos, int id, SplittableRandom random) {
        int from = random.nextInt(ACCOUNTS.size());
        int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
        long amount = random.nextLong(1, 100);
        String count = "transfers/" + id;
        kadmos.updateAll(List.of(ACCOUNTS.get(from), ACCOUNTS.get(to), count), values -> {
            assertThat(values.getOrDefault(count, "0")).as(count).isEqualTo(Integer.toString(acknowledged.get(id)));
            values.put(count, Integer.toString(acknowledged.get(id) + 1));
            values.compute(ACCOUNTS.get(from), (_, old) -> Long.toString(Long.parseLong(old) - amount));
            values.compute(ACCOUNTS.get(to), (_, old) -> Long.toString(Long.parseLong(old) + amount));
        });
        moved.addAndGet(from, -amount);
        moved.addAndGet(to, amount);
    }

    private void assertEachTransferIsAppliedOnce(KadmosClient kadmos) {
        assertThat(balances(kadmos)).containsExactlyElementsOf(
                IntStream.range(0, ACCOUNTS.size()).mapToObj(account -> BALANCE + moved.get(account)).toList());
        for (int id = 0; id < WRITERS; id++) {
            assertThat(kadmos.get("transfers/" + id).orElseThrow().text())
                    .isEqualTo(Integer.toString(acknowledged.get(id)));
        }
    }

    private static List<Long> balances(KadmosClient kadmos) {
        return kadmos.transact(ACCOUNTS.stream().map(Operation::get).toList()).stream()
                .map(result -> Long.valueOf(result.entry().orElseThrow().text())).toList();
    }

    /** Each client begins at a different node, so that every kill meets a gateway at work. */
    private static KadmosClient connect(ProcessCluster cluster, int first) {
        List<String> urls = cluster.nodes().stream().map(node -> "http://" + node.address())
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.rotate(urls, -first);
        return KadmosClient.builder(urls.toArray(String[]::new)).retryFor(TIMEOUT).build();
    }
}
