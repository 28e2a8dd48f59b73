package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

import io.kadmos.dht.record.WriteHistory;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Clients that add to counters with an {@code Idempotency-Key}, and send every request through each node in turn: twice
 * at once, and again when it has left the key's write history. Two clients share one counter, and one has its own,
 * because contended and uncontended writes take different paths.
 */
final class RetriedAdditions implements AutoCloseable {

    private static final List<String> COUNTERS = List.of("shared-counter", "shared-counter", "own-counter");
    private static final int LATER_WRITES = WriteHistory.REMEMBERED + 2;
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ProcessCluster cluster;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicIntegerArray added = new AtomicIntegerArray(COUNTERS.size());
    private final List<Future<?>> clients;
    private volatile boolean isDone;

    RetriedAdditions(ProcessCluster cluster) {
        this.cluster = cluster;
        this.clients = IntStream.range(0, COUNTERS.size()).<Future<?>>mapToObj(id -> threads.submit(() -> run(id)))
                .toList();
    }

    /** Waits until each client has made a further addition, and has retried it late. */
    void awaitProgress() {
        int[] before = IntStream.range(0, COUNTERS.size()).map(added::get).toArray();
        await().atMost(TIMEOUT).until(() -> {
            throwFailures();
            return IntStream.range(0, before.length).allMatch(id -> added.get(id) > before[id] + LATER_WRITES + 1);
        });
    }

    private Void run(int id) throws InterruptedException {
        List<String> versions = new ArrayList<>();
        for (int number = 0; !isDone; number++) {
            versions.add(add(id, number, 0));
            assertThat(add(id, number, 1)).as("the version of a retry").isEqualTo(versions.getLast());
            int earlier = number - LATER_WRITES;
            if (earlier >= 0) {
                assertThat(add(id, earlier, 2)).as("the version of a late retry").isEqualTo(versions.get(earlier));
            }
            added.incrementAndGet(id);
            Thread.sleep(PAUSE);
        }
        return null;
    }

    /** Sends an addition to one node after the other until it succeeds, and returns its version. */
    private String add(int id, int number, int retry) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String failure = "";
        for (int turn = number + retry; System.nanoTime() < deadline; turn++) {
            ProcessNode node = cluster.nodes().get(turn % cluster.nodes().size());
            try {
                HttpResponse<String> response = node.send(node.request("/kv/" + COUNTERS.get(id) + "?add=1")
                        .header("Idempotency-Key", id + "-" + number).POST(BodyPublishers.noBody()),
                        BodyHandlers.ofString());
                if (response.statusCode() < 300) {
                    return response.headers().firstValue("ETag").orElseThrow();
                }
                failure = response.body();
                assertThat(response.statusCode()).as(failure).isIn(503, 504);
            } catch (IOException e) { // the node is restarting
                failure = e.toString();
            }
            Thread.sleep(PAUSE);
        }
        throw new AssertionError("an addition keeps failing: " + failure);
    }

    private void throwFailures() throws ExecutionException {
        for (Future<?> client : clients) {
            if (client.state() == Future.State.FAILED) {
                throw new ExecutionException(client.exceptionNow());
            }
        }
    }

    /** Stops the clients, throws their failures, and checks that each addition has counted once. */
    @Override
    public void close() throws ExecutionException {
        isDone = true;
        threads.close();
        throwFailures();
        for (String counter : Set.copyOf(COUNTERS)) {
            int expected = IntStream.range(0, COUNTERS.size()).filter(id -> COUNTERS.get(id).equals(counter))
                    .map(added::get).sum();
            String sum = await().atMost(TIMEOUT).ignoreException(HttpTimeoutException.class)
                    .until(() -> cluster.running().getFirst().get(counter), read -> read.statusCode() == 200).body();
            assertThat(Integer.parseInt(sum.strip())).as(counter).isEqualTo(expected);
        }
        System.out.println("retried additions of each client: " + added);
    }
}
