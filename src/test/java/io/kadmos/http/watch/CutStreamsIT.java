package io.kadmos.http.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.http.watch.EventReader.Message;
import io.kadmos.testing.PreviousRelease;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Tests streams that are cut again and again, before and after the last of three nodes is upgraded. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CutStreamsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** More than a page of a catch-up. */
    private static final int KEYS = 1_200;
    private static final int MIN_CUT = 20;
    private static final int MAX_CUT = 200;
    private static final int DELETED = 0;

    private static ProcessCluster cluster;
    private static List<ProcessNode> current;
    private static ProcessNode released;
    private static boolean isUpgraded;

    private final long seed = Long.getLong("cuts.seed", new Random().nextLong());
    private final Random random = new Random(seed);
    /** The size of each value in the cluster, and in the client's copy. */
    private final Map<String, Integer> sizes = new ConcurrentHashMap<>();
    private final Map<String, Integer> copy = new HashMap<>();
    private String id = "";
    private boolean isSynced;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"), ProcessCluster.LONG_DEADLINE);
        current = List.of(cluster.addInitialMember("alice", ProcessCluster.SECRET),
                cluster.addInitialMember("bob", ProcessCluster.SECRET));
        released = cluster.addInitialMember("carol", ProcessCluster.SECRET);
        PreviousRelease.get().start(released);
        for (ProcessNode node : current) {
            node.start();
        }
        for (ProcessNode node : cluster.nodes()) {
            node.awaitReady();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"watch/, ''", "mirror/, &initial&values"})
    void theCopyBecomesExactWithinTwiceTheStreamsThatTheMissedEventsFill(String prefix, String options)
            throws Exception {
        finishUpgrade();
        String path = "/kv/?follow&prefix=" + prefix + options;
        if (options.isEmpty()) {
            read(current.getFirst(), path, 0, () -> false);
        }
        write(keys(prefix).stream().collect(Collectors.toMap(key -> key, _ -> 1)));
        catchUpBesideAWriter(path, prefix, 1);

        write(keys(prefix).stream().collect(Collectors.toMap(key -> key, _ -> random.nextInt(4) == 0 ? 2 : DELETED)));
        catchUpBesideAWriter(path, prefix, 2);
    }

    private static void finishUpgrade() throws Exception {
        if (!isUpgraded) {
            released.kill();
            released.start();
            released.awaitReady();
            isUpgraded = true;
        }
    }

    /** The writer stops when the missed changes have arrived. Its own changes count as missed. */
    private void catchUpBesideAWriter(String path, String prefix, int round) {
        List<String> missed = keys(prefix);
        AtomicBoolean hasArrived = new AtomicBoolean();
        Random ofWriter = new Random(random.nextLong());
        CompletableFuture<Integer> writes = CompletableFuture.supplyAsync(() -> {
            int count = 0;
            for (; !hasArrived.get(); count++) {
                String key = missed.get(ofWriter.nextInt(KEYS / 40) * 40) + "/steady";
                write(Map.of(key, ofWriter.nextBoolean() ? DELETED : 1 + count));
            }
            return count;
        }, Thread.ofVirtual()::start);
        BooleanSupplier isExact = () -> {
            if (hasArrived.get() || missed.reversed().stream()
                    .allMatch(key -> Objects.equals(copy.get(key), sizes.get(key)))) {
                hasArrived.set(true);
                var _ = writes.join();
            }
            return hasArrived.get() && isExact(path);
        };
        List<Integer> cuts = new ArrayList<>();
        try {
            while (!isExact.getAsBoolean() && cuts.size() <= allowedStreams(cuts, 2 * KEYS)) {
                cuts.add(random.nextInt(MIN_CUT, MAX_CUT));
                read(current.get(random.nextInt(current.size())), path, cuts.getLast(), isExact);
            }
        } finally {
            hasArrived.set(true);
        }
        int allowed = allowedStreams(cuts, KEYS + writes.join());
        String summary = "%s, round %d, -Dcuts.seed=%d: %d streams of %d allowed, beside %d writes".formatted(path,
                round, seed, cuts.size(), allowed, writes.join());
        System.out.println(summary);
        assertThat(isExact(path)).as(summary).isTrue();
        assertThat(cuts.size()).as(summary).isLessThanOrEqualTo(allowed);
    }

    private static int allowedStreams(List<Integer> cuts, int missedEvents) {
        return 2 * (int) Math.ceil(missedEvents / cuts.stream().mapToInt(cut -> cut).average().orElse(MIN_CUT)) + 5;
    }

    @Order(1)
    @ParameterizedTest
    @CsvSource({"mixed-watch/, ''", "mixed-mirror/, &initial"})
    void bothVersionsResumeTheIdsOfTheOtherAndSkipNoChange(String prefix, String options) {
        String path = "/kv/?follow&prefix=" + prefix + options;
        read(released, path, options.isEmpty() ? 0 : 1, () -> false);
        List<String> keys = keys(prefix).subList(0, 200);
        write(keys.stream().collect(Collectors.toMap(key -> key, _ -> 1)));

        read(current.getFirst(), path, 100, () -> false);
        write(Map.of(keys.getFirst(), DELETED));
        read(released, path, 100, () -> false);
        write(Map.of(keys.get(1), DELETED));
        read(current.getLast(), path, Integer.MAX_VALUE, () -> isExact(path));

        assertThat(copy).isEqualTo(sizes);
    }

    private boolean isExact(String path) {
        return (isSynced || !path.contains("initial")) && copy.equals(sizes);
    }

    /** Resumes the stream, and applies up to a number of events. */
    private void read(ProcessNode node, String path, int events, BooleanSupplier isDone) {
        int port = Integer.parseInt(node.address().substring(node.address().lastIndexOf(':') + 1));
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (EventReader reader = EventReader.open(port, path, "Last-Event-ID: " + id)) {
            assertThat(reader.status()).as("the response to " + id).contains("200");
            int received = 0;
            do {
                assertThat(deadline - System.nanoTime()).as("a change is missing, seed " + seed).isPositive();
                Message message = reader.message();
                apply(message);
                received += message.event().isEmpty() ? 0 : 1;
                id = reader.lastId();
            } while (received < events && !isDone.getAsBoolean());
        } catch (IOException e) {
            throw new AssertionError(cluster.tails(), e);
        }
    }

    private void apply(Message message) {
        switch (message.event()) {
            case "put" -> copy.put(message.key(), message.data().path("bytes").asInt());
            case "delete" -> copy.remove(message.key());
            case "synced" -> isSynced = true;
            default -> assertThat(message.event()).isEmpty();
        }
    }

    private static List<String> keys(String prefix) {
        return IntStream.range(0, KEYS).mapToObj(i -> prefix + (1_000 + i)).toList();
    }

    /** Gives keys values of these sizes. */
    private void write(Map<String, Integer> changes) {
        List<String> lines = changes.entrySet().stream().map(each -> each.getValue() == DELETED
                ? "{\"delete\":\"" + each.getKey() + "\"}\n"
                : "{\"put\":\"" + each.getKey() + "\",\"text\":\"" + "x".repeat(each.getValue()) + "\"}\n").toList();
        ProcessNode node = current.getFirst();
        for (int first = 0; first < lines.size(); first += KEYS / 2) {
            List<String> batch = lines.subList(first, Math.min(lines.size(), first + KEYS / 2));
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(50)).until(() -> node.send(
                    node.request("/kv/").timeout(TIMEOUT).header("Content-Type", "application/x-ndjson")
                            .POST(BodyPublishers.ofString(String.join("", batch))),
                    BodyHandlers.ofLines()).body()
                    .filter(line -> line.contains("\"status\":20")).count() == batch.size());
        }
        changes.forEach((key, size) -> sizes.compute(key, (_, _) -> size == DELETED ? null : size));
    }
}
