package io.kadmos.suite.faults;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Clients that list all keys of a cluster, fetching each page through an arbitrary node, while a writer creates and
 * deletes keys in the same range.
 */
final class Listers implements AutoCloseable {

    private static final int LISTERS = 2;
    private static final int PAGE = 70;
    private static final int CHANGING = 40;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** The pause between a client's requests, which leaves CPU time for the nodes. */
    private static final Duration THOUGHT = Duration.ofMillis(10);
    private static final JsonMapper JSON = new JsonMapper();

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1)).build();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final ProcessCluster cluster;
    private final List<String> expected;
    private final Semaphore lists = new Semaphore(0);
    private final AtomicInteger pages = new AtomicInteger();
    private final Map<String, Integer> unanswered = new ConcurrentSkipListMap<>();
    private final Queue<String> mistakes = new ConcurrentLinkedQueue<>();

    /** Starts immediately. The expected keys always exist; the only others are written by listers and subscribers. */
    Listers(ProcessCluster cluster, List<String> expected) {
        this.cluster = cluster;
        this.expected = expected;
        for (int i = 0; i < LISTERS; i++) {
            RandomGenerator random = new SplittableRandom(i);
            threads.execute(() -> untilClosed(() -> list(random)));
        }
        RandomGenerator random = new SplittableRandom(LISTERS);
        threads.execute(() -> untilClosed(() -> change(random)));
    }

    @FunctionalInterface
    private interface Step {

        void run() throws IOException, InterruptedException;
    }

    private void untilClosed(Step step) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                step.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (IOException e) {
                unanswered.merge(e.getClass().getSimpleName(), 1, Integer::sum);
            } catch (RuntimeException | AssertionError e) {
                mistakes.add(e.toString());
            }
        }
    }

    private void list(RandomGenerator random) throws InterruptedException {
        List<String> keys = new ArrayList<>();
        String after = "";
        while (after != null) {
            JsonNode page = page(after, random);
            page.get("keys").forEach(key -> keys.add(key.get("key").asString()));
            after = page.path("next").asString(null);
        }
        List<String> others = keys.stream()
                .filter(key -> !key.startsWith("changing/") && !key.startsWith(KeyFollowers.PREFIX)).toList();
        if (!others.equals(expected) || !keys.stream().sorted().distinct().toList().equals(keys)) {
            mistakes.add("a list has " + keys);
        }
        lists.release();
    }

    /** Tries the nodes in turn. */
    private JsonNode page(String after, RandomGenerator random) throws InterruptedException {
        while (true) {
            try {
                HttpResponse<String> reply = http.send(drawGateway(random)
                        .request("/kv/?limit=" + PAGE + "&after=" + after).build(), BodyHandlers.ofString());
                Thread.sleep(THOUGHT);
                if (reply.statusCode() == 200) {
                    pages.incrementAndGet();
                    return JSON.readTree(reply.body());
                }
                unanswered.merge(JSON.readTree(reply.body()).path("detail").asString(""), 1, Integer::sum);
            } catch (IOException e) {
                unanswered.merge(e.getClass().getSimpleName(), 1, Integer::sum);
            }
        }
    }

    private void change(RandomGenerator random) throws IOException, InterruptedException {
        ProcessNode gateway = drawGateway(random);
        String key = "changing/" + random.nextInt(CHANGING);
        Thread.sleep(THOUGHT);
        if (random.nextBoolean()) {
            gateway.put(key, "x");
        } else {
            gateway.send(gateway.request("/kv/" + key).DELETE());
        }
    }

    private ProcessNode drawGateway(RandomGenerator random) {
        List<ProcessNode> running = cluster.running();
        return running.get(random.nextInt(running.size()));
    }

    /** Waits until {@code count} listings that start after this call have completed. */
    void awaitLists(int count) throws InterruptedException {
        lists.drainPermits();
        for (int i = 0; i < count + LISTERS; i++) {
            if (!lists.tryAcquire(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError("no further list in time: " + this);
            }
        }
    }

    /** Descriptions of all incorrect listings. */
    List<String> mistakes() {
        return List.copyOf(mistakes);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        http.shutdownNow();
    }

    @Override
    public String toString() {
        return "pages=" + pages + " missed or wrong=" + mistakes.size() + " unanswered=" + unanswered;
    }
}
