package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Clients that compete for one lock, and transfer between two accounts under its lease. They never check whether they
 * still hold the lock, and often pause for longer than its TTL. Each transfer also replaces the fencing token in a
 * third key, so a holder that overwrites its successor finds a greater token there. Every read checks the total.
 */
final class GuardedTransfers implements AutoCloseable {

    private static final int CLIENTS = 2;
    private static final int TOTAL = 100;
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ProcessCluster cluster;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> clients;
    private final AtomicInteger committed = new AtomicInteger();
    private final AtomicInteger deposed = new AtomicInteger();
    private volatile boolean isDone;

    GuardedTransfers(ProcessCluster cluster) {
        this.cluster = cluster;
        await().atMost(TIMEOUT).until(() -> transact("{'then':[" + puts(TOTAL, 0) + "]}").isPresent());
        this.clients = IntStream.range(0, CLIENTS).<Future<?>>mapToObj(id -> threads.submit(() -> run(id))).toList();
    }

    /** Waits until a further transfer has been applied, and a further one refused because its lease had ended. */
    void awaitProgress() {
        int committedBefore = committed.get();
        int deposedBefore = deposed.get();
        await().atMost(TIMEOUT).until(() -> {
            for (Future<?> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            return committed.get() > committedBefore && deposed.get() > deposedBefore;
        });
    }

    private Void run(int id) throws InterruptedException {
        while (!isDone) {
            Optional<HttpHeaders> grant = send("LOCK", "/kv/leader?lease&ttl=" + TTL.toSeconds() + "s",
                    id + "-" + UUID.randomUUID()).filter(response -> response.statusCode() == 200)
                    .map(HttpResponse::headers).filter(headers -> headers.firstValue("Kadmos-Fence").isPresent());
            while (grant.isPresent() && !isDone && transfer(grant.get())) {
                Thread.sleep(ThreadLocalRandom.current().nextInt(8) == 0 ? TTL.plus(PAUSE) : PAUSE);
            }
            Thread.sleep(PAUSE);
        }
        return null;
    }

    /** Returns whether the lease may still last. */
    private boolean transfer(HttpHeaders grant) throws InterruptedException {
        Optional<JsonNode> before = read();
        if (before.isEmpty()) {
            return true;
        }
        long fence = grant.firstValueAsLong("Kadmos-Fence").orElseThrow();
        JsonNode result = transact("{'if':[{'key':'leader','lease':'%s'},{'key':'from','ifMatch':'%s'}],".formatted(
                grant.firstValue("Kadmos-Lease").orElseThrow(), before.get().at("/results/0/etag").asString())
                + "'then':[{'get':'term'}," + puts(number(before.get(), 0) - 1, fence) + "]}").orElse(null);
        if (result == null) {
            return true;
        }
        if (!result.has("failed")) {
            assertThat(number(result, 0)).as("the token of the previous writer").isLessThanOrEqualTo(fence);
            committed.incrementAndGet();
        }
        boolean isLost = result.path("failed").findValuesAsString("key").contains("leader");
        deposed.addAndGet(isLost ? 1 : 0);
        return !isLost;
    }

    private Optional<JsonNode> read() throws InterruptedException {
        Optional<JsonNode> read = transact("{'then':[{'get':'from'},{'get':'to'}]}");
        read.ifPresent(both -> assertThat(number(both, 0) + number(both, 1)).as("the total").isEqualTo(TOTAL));
        return read;
    }

    private static String puts(long from, long fence) {
        return "{'put':'from','text':'%d'},{'put':'to','text':'%d'},{'put':'term','text':'%d'}".formatted(from,
                TOTAL - from, fence);
    }

    private static long number(JsonNode response, int result) {
        return Long.parseLong(response.path("results").path(result).required("text").asString());
    }

    /** Empty if neither list is known to have run. */
    private Optional<JsonNode> transact(String body) throws InterruptedException {
        return send("POST", "/txn", body.replace('\'', '"'))
                .filter(response -> response.statusCode() == 200 || response.statusCode() == 412)
                .map(response -> JsonMapper.shared().readTree(response.body()));
    }

    private Optional<HttpResponse<String>> send(String method, String path, String body) throws InterruptedException {
        ProcessNode node = cluster.nodes().get(ThreadLocalRandom.current().nextInt(cluster.nodes().size()));
        try {
            return Optional.of(node.send(node.request(path).method(method, BodyPublishers.ofString(body)),
                    BodyHandlers.ofString()));
        } catch (IOException _) { // the node is restarting
            return Optional.empty();
        }
    }

    /** Stops the clients, throws their failures, and checks the total once more. */
    @Override
    public void close() throws ExecutionException {
        isDone = true;
        threads.close();
        for (Future<?> client : clients) {
            if (client.state() == Future.State.FAILED) {
                throw new ExecutionException(client.exceptionNow());
            }
        }
        await().atMost(TIMEOUT).until(() -> read().isPresent());
        System.out.printf("guarded transfers: %s applied, %s refused after their lease%n", committed, deposed);
    }
}
