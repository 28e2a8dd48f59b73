package io.kadmos.suite.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.platform.rocksdb.TestVolume;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** Tests a single node on a small volume that is filled first by another writer, then by maximum-size values. */
@Tag("long")
final class FullDiskIT {

    private static final int MEBIBYTES = Integer.getInteger("volume.mebibytes", 96);
    private static final int VALUE_BYTES = 1 << 20;
    private static final int CLIENTS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 100;
    private static final String NO_SPACE = "the volume has no space left";

    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final AtomicInteger names = new AtomicInteger();

    @TempDir
    private Path directory;

    @Test
    void refusesToGrowButServesAndLosesNothing() throws Exception {
        ProcessNode node = new ProcessNode(directory.resolve("full"), FreePorts.draw(),
                List.of("--kadmos.peer.bind-host=127.0.0.1"));
        try (TestVolume volume = TestVolume.inMemory(Files.createDirectories(directory.resolve("full/data")),
                MEBIBYTES); AutoCloseable _ = node::kill) {
            node.start();
            node.awaitReady();
            outlastANeighbour(node, volume);

            int logged = node.output().length();
            fill(node);
            readBack(node);
            assertThat(node.output().substring(logged)).doesNotContain(NO_SPACE);
            assertThat(volume.freeBytes()).isPositive();
            System.out.printf("507 after %d values of 1 MiB, with %d of %d MiB free%n", acknowledged.size(),
                    volume.freeBytes() >> 20, MEBIBYTES);

            node.kill();
            node.start();
            node.await("\"status\":\"UP\"");
            readBack(node);
            assertThat(node.output()).doesNotContainIgnoringCase("empty");
            transactionsDeleteButDoNotGrow(node);
        }
    }

    private void outlastANeighbour(ProcessNode node, TestVolume volume) throws Exception {
        putUntil(node, 201);
        Path neighbour = volume.fill();
        // Either the node detects the full disk first or a write hits it and waits.
        putUntil(node, 503, 507);
        readBack(node);

        Files.delete(neighbour);
        node.awaitReady();
        putUntil(node, 201);
    }

    private void transactionsDeleteButDoNotGrow(ProcessNode node) throws Exception {
        String key = acknowledged.iterator().next();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        int status = 0;
        while (status != 507) { // a compaction may free space after a fill
            assertThat(System.nanoTime()).as("no transaction gets 507").isLessThan(deadline);
            fill(node);
            String name = "small-" + names.incrementAndGet();
            status = transact(node, "{'put':'" + name + "','text':''}");
            assertThat(status).isIn(200, 503, 507, 520);
            assertThat(status != 507 || node.get(name).statusCode() == 404).as("not applied").isTrue();
        }

        assertThat(transact(node, "{'delete':'" + key + "'},{'delete':'absent'}")).isEqualTo(200);
        assertThat(node.get(key).statusCode()).isEqualTo(404);
    }

    private static int transact(ProcessNode node, String operations) throws Exception {
        return node.post("/txn", ("{'then':[" + operations + "]}").replace('\'', '"')).statusCode();
    }

    private void fill(ProcessNode node) throws Exception {
        Callable<Boolean> client = () -> {
            putUntil(node, 507);
            return true;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                each.get();
            }
        }
    }

    /** Writes new keys until a write returns one of these status codes. */
    private void putUntil(ProcessNode node, Integer... responses) throws Exception {
        List<Integer> expected = List.of(responses);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        int status;
        do {
            assertThat(System.nanoTime()).as("no write is answered with %s", expected).isLessThan(deadline);
            String key = "key-" + names.incrementAndGet();
            status = put(node, key);
            assertThat(status).isIn(201, 503, 507);
            if (status == 201) {
                acknowledged.add(key);
            } else {
                Thread.sleep(POLL_MILLIS);
            }
        } while (!expected.contains(status));
    }

    private void readBack(ProcessNode node) throws Exception {
        for (String key : acknowledged) {
            HttpResponse<byte[]> reply = node.send(node.request("/kv/" + key), BodyHandlers.ofByteArray());
            assertThat(reply.statusCode()).as(() -> key + ": " + new String(reply.body(), UTF_8)).isEqualTo(200);
            assertThat(Arrays.mismatch(reply.body(), valueOf(key))).as("the first wrong byte of %s", key).isNegative();
        }
    }

    private static int put(ProcessNode node, String key) throws Exception {
        return node.send(node.request("/kv/" + key).PUT(BodyPublishers.ofByteArray(valueOf(key))));
    }

    /** Bytes that cannot be compressed. */
    private static byte[] valueOf(String key) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(key.hashCode()).nextBytes(value);
        return value;
    }
}
