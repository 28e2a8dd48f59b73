package io.kadmos.suite.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Subscribers that watch a key prefix through arbitrary nodes and resume when a stream ends, while a writer creates,
 * replaces and deletes keys with that prefix. Each subscriber builds its own view of the keys from the events.
 */
final class KeyFollowers implements AutoCloseable {

    private static final int SUBSCRIBERS = 3;
    private static final int KEYS = 200;
    static final String PREFIX = "followed/";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Duration PAUSE = Duration.ofMillis(100);
    /** The pause between writes, which leaves CPU time for the nodes. */
    private static final Duration THOUGHT = Duration.ofMillis(5);
    private static final JsonMapper JSON = new JsonMapper();

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1)).build();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final ProcessCluster cluster;
    private final List<Subscriber> followers = new ArrayList<>();
    private final Semaphore mayWrite = new Semaphore(1);
    private final Queue<String> mistakes = new ConcurrentLinkedQueue<>();
    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicInteger events = new AtomicInteger();
    private final Map<String, Integer> breaks = new ConcurrentSkipListMap<>();

    /** Starts immediately. No keys with the prefix exist yet. */
    KeyFollowers(ProcessCluster cluster) throws InterruptedException {
        this.cluster = cluster;
        for (int i = 0; i < SUBSCRIBERS; i++) {
            Subscriber subscriber = new Subscriber(i);
            followers.add(subscriber);
            threads.execute(subscriber);
            subscriber.begun.acquire();
        }
        threads.execute(() -> write(new SplittableRandom(SUBSCRIBERS)));
    }

    /** One subscriber and its view of the keys. */
    private final class Subscriber implements Runnable {

        /** The index of its gateway among the running nodes. The subscribers cover all nodes, so some lose theirs. */
        private int gateway;
        private final Semaphore begun = new Semaphore(0);
        private final Map<String, String> tags = new ConcurrentSkipListMap<>();
        private String lastId = "";

        private Subscriber(int gateway) {
            this.gateway = gateway;
        }

        @Override
        public void run() {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    follow();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } catch (IOException e) {
                    breaks.merge(e.getClass().getSimpleName(), 1, Integer::sum);
                }
            }
        }

        private void follow() throws IOException, InterruptedException {
            List<ProcessNode> running = cluster.running();
            HttpRequest.Builder request = running.get(gateway++ % running.size())
                    .request("/kv/?follow&prefix=" + PREFIX);
            if (!lastId.isEmpty()) {
                request.header("Last-Event-ID", lastId);
            }
            HttpResponse<InputStream> reply = http.send(request.build(), BodyHandlers.ofInputStream());
            try (BufferedReader lines = new BufferedReader(
                    new InputStreamReader(reply.body(), StandardCharsets.UTF_8))) {
                if (reply.statusCode() == 410) {
                    mistakes.add("a token was too old: " + lastId);
                }
                if (reply.statusCode() == 200) {
                    read(lines);
                }
            }
            breaks.merge(Integer.toString(reply.statusCode()), 1, Integer::sum);
            Thread.sleep(PAUSE);
        }

        private void read(BufferedReader lines) throws IOException {
            String id = lastId;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("id: ")) {
                    id = line.substring("id: ".length());
                } else if (line.startsWith("data: ")) {
                    JsonNode data = JSON.readTree(line.substring("data: ".length()));
                    String tag = data.path("etag").asString("");
                    if (tag.isEmpty()) {
                        tags.remove(data.get("key").asString());
                    } else {
                        tags.put(data.get("key").asString(), tag);
                    }
                    events.incrementAndGet();
                } else if (line.isEmpty()) {
                    lastId = id; // the message is complete
                    begun.release();
                }
            }
        }
    }

    private void write(RandomGenerator random) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                mayWrite.acquire();
                try {
                    ProcessNode gateway = drawGateway(random);
                    String key = PREFIX + random.nextInt(KEYS);
                    int status = random.nextInt(3) == 0
                            ? gateway.send(gateway.request("/kv/" + key).DELETE())
                            : gateway.put(key, "x");
                    writes.addAndGet(status < 300 ? 1 : 0);
                    Thread.sleep(THOUGHT);
                } finally {
                    mayWrite.release();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (IOException e) {
                breaks.merge("write " + e.getClass().getSimpleName(), 1, Integer::sum);
            }
        }
    }

    private ProcessNode drawGateway(RandomGenerator random) {
        List<ProcessNode> running = cluster.running();
        return running.get(random.nextInt(running.size()));
    }

    /**
     * Pauses the writer until every subscriber's view matches the actual keys. A subscriber that does not converge in
     * time has missed an event.
     */
    void compare() throws IOException, InterruptedException {
        mayWrite.acquire();
        try {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            Map<String, String> truth = truth();
            while (!followers.stream().allMatch(each -> each.tags.equals(truth)) && System.nanoTime() < deadline) {
                Thread.sleep(PAUSE);
                truth.clear();
                truth.putAll(truth()); // a write that got no response may still take effect
            }
            followers.stream().filter(each -> !each.tags.equals(truth))
                    .forEach(each -> mistakes.add("the keys are " + truth + ", a follower believes " + each.tags));
        } finally {
            mayWrite.release();
        }
    }

    private Map<String, String> truth() throws IOException, InterruptedException {
        ProcessNode asked = cluster.running().getFirst();
        HttpResponse<String> page = http.send(asked.request("/kv/?limit=1000&prefix=" + PREFIX).build(),
                BodyHandlers.ofString());
        Map<String, String> tags = new TreeMap<>();
        JSON.readTree(page.body()).path("keys")
                .forEach(key -> tags.put(key.get("key").asString(), key.get("etag").asString()));
        return tags;
    }

    /** The number of writes acknowledged so far. */
    int writes() {
        return writes.get();
    }

    /** Descriptions of what subscribers missed. */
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
        return "writes=" + writes + " events=" + events + " missed last states=" + mistakes.size() + " breaks="
                + breaks;
    }
}
