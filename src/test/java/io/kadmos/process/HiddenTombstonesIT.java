package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.storage.DurableRows;
import io.kadmos.dht.storage.IndexedTombstones;
import io.kadmos.dht.storage.TombstoneEntry;
import io.kadmos.simulation.mutants.MutantLoader;
import io.kadmos.testing.PreviousRelease;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Rolls a cluster with hidden and removed index entries back to the last release, and upgrades it again. */
@Tag("long")
final class HiddenTombstonesIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final List<String> NAMES = List.of("alice", "bob", "carol");
    private static final int KEYS = 150;

    @TempDir
    private Path directory;
    private final Set<String> live = new TreeSet<>();

    /** Saves the test the wait for {@code forget-after}. */
    public static final class EarlyRemoval {

        private EarlyRemoval() {}

        public static boolean isRemovable(IndexedTombstones index, TombstoneEntry tombstone) {
            return tombstone.isHidden() && tombstone.key().text().startsWith("q/removed");
        }
    }

    @Test
    void everyMixOfVersionsListsTheLiveKeys(@TempDir Path classes) throws Exception {
        MutantLoader.write("io.kadmos.dht.storage.IndexedTombstones#isRemovable", EarlyRemoval.class, classes);
        PreviousRelease previous = PreviousRelease.get();
        try (ProcessCluster cluster = new ProcessCluster(directory, NAMES, ProcessCluster.LONG_DEADLINE)) {
            for (String name : NAMES) {
                cluster.addInitialMember(name, ProcessCluster.SECRET).startWithClasses(classes, List.of());
            }
            for (ProcessNode node : cluster.nodes()) {
                node.awaitReady();
            }
            ProcessNode first = cluster.nodes().getFirst();
            createAndDelete(first, "q/removed-");
            String position = position(first);
            createAndDelete(first, "q/hidden-");
            awaitHidden(cluster, "q/removed-", 0);
            awaitHidden(cluster, "q/hidden-", KEYS);

            for (ProcessNode node : cluster.nodes()) {
                node.kill();
                checkListings(cluster);
                previous.start(node);
                node.awaitReady();
                checkListings(cluster);
            }
            assertThat(keysReportedSince(first, position)).isEqualTo(KEYS);
            create(first, "q/hidden-1");
            create(first, "q/removed-1");
            createAndDelete(first, "q/previous-");

            for (ProcessNode node : cluster.nodes()) {
                node.kill();
                checkListings(cluster);
                node.start();
                node.awaitReady();
            }
            awaitHidden(cluster, "q/previous-", KEYS);
            checkListings(cluster);
        }
    }

    private void create(ProcessNode node, String key) {
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class).until(() -> node.put(key, "x") < 300);
        live.add(key);
    }

    private static void createAndDelete(ProcessNode node, String prefix) {
        for (String line : List.of("{\"put\":\"%s\",\"text\":\"x\"}\n", "{\"delete\":\"%s\"}\n")) {
            String batch = IntStream.range(0, KEYS).mapToObj(i -> line.replace("%s", prefix + i))
                    .collect(Collectors.joining());
            HttpRequest.Builder request = node.request("/kv/").timeout(TIMEOUT)
                    .header("Content-Type", "application/x-ndjson").POST(HttpRequest.BodyPublishers.ofString(batch));
            await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(node.send(request, BodyHandlers.ofString()).body().lines())
                            .hasSize(KEYS).allMatch(result -> result.contains("\"status\":20")));
        }
    }

    private void checkListings(ProcessCluster cluster) {
        for (ProcessNode node : cluster.running()) {
            String page = await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> node.send(node.request("/kv/?prefix=q/"), BodyHandlers.ofString()),
                            response -> response.statusCode() == 200 && !response.body().contains("\"next\":\""))
                    .body();
            assertThat(new JsonMapper().readTree(page).findValuesAsString("key")).containsExactlyElementsOf(live);
        }
    }

    private static String position(ProcessNode node) throws Exception {
        try (Stream<String> lines = node.send(watch(node), BodyHandlers.ofLines()).body()) {
            return lines.filter(line -> line.startsWith("id:")).findFirst().orElseThrow().substring(3).strip();
        }
    }

    private static long keysReportedSince(ProcessNode node, String position) throws Exception {
        Pattern key = Pattern.compile("q/hidden-\\d+");
        Instant end = Instant.now().plus(TIMEOUT);
        try (Stream<String> lines = node.send(watch(node).header("Last-Event-ID", position), BodyHandlers.ofLines())
                .body()) {
            return lines.takeWhile(_ -> Instant.now().isBefore(end)).flatMap(line -> key.matcher(line).results())
                    .map(MatchResult::group).distinct().limit(KEYS).count();
        }
    }

    private static HttpRequest.Builder watch(ProcessNode node) {
        return node.request("/kv/?prefix=q/hidden&follow").timeout(TIMEOUT).header("Accept", "text/event-stream");
    }

    /** Lists until each node has about this many hidden entries, and few others. A few entries start no walk. */
    private void awaitHidden(ProcessCluster cluster, String prefix, int expected) {
        for (ProcessNode node : cluster.nodes()) {
            await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).ignoreException(RocksDBException.class)
                    .until(() -> {
                        checkListings(cluster);
                        List<Boolean> areHidden = indexEntries(node, prefix);
                        return areHidden.size() <= expected + KEYS / 2
                                && Collections.frequency(areHidden, true) >= expected / 2;
                    });
        }
    }

    /** Whether each entry is hidden. Opening fails if the running node replaces a file meanwhile. */
    private static List<Boolean> indexEntries(ProcessNode node, String prefix) throws RocksDBException {
        String start = "k" + prefix;
        List<Boolean> areHidden = new ArrayList<>();
        try (Options options = new Options();
                RocksDB database = RocksDB.openReadOnly(options, node.data().resolve("db").toString());
                RocksIterator entries = database.newIterator()) {
            entries.seek(start.getBytes(StandardCharsets.UTF_8));
            while (entries.isValid() && new String(entries.key(), StandardCharsets.UTF_8).startsWith(start)) {
                areHidden.add(DurableRows.readHidden(entries.key(), entries.value()).isPresent());
                entries.next();
            }
            entries.status();
        }
        return areHidden;
    }
}
