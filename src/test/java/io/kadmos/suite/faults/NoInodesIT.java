package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.platform.rocksdb.TestVolume;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** Tests a single node on a volume that has free bytes, but no free inodes. */
@Tag("long")
final class NoInodesIT {

    private static final int INODES = 150;
    /** Large enough to get its own file. */
    private static final String VALUE = "v".repeat(300_000);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ProcessNode node;

    NoInodesIT(@TempDir Path directory) {
        node = new ProcessNode(directory.resolve("alone"), FreePorts.draw(),
                List.of("--kadmos.peer.bind-host=127.0.0.1", "--kadmos.http.request-deadline=9s"));
    }

    @Test
    void rejectsWritesButDeletesAndRestartsWhenItsValuesUseUpTheInodes() throws Exception {
        try (TestVolume _ = volume(); AutoCloseable _ = node::kill) {
            node.start();
            node.awaitReady();
            int stored = 0;
            int status = node.put("0", VALUE);
            while (status == 201) {
                stored++;
                status = node.put(Integer.toString(stored), VALUE);
            }
            assertThat(status).as("write %d", stored).isEqualTo(507);
            assertThat(stored).isGreaterThan(INODES / 4);
            node.awaitOutput("free inodes");
            delete(0, 1);

            node.kill();
            node.start();
            node.await("\"status\":\"UP\"");
            assertThat(node.get(Integer.toString(stored - 1)).body().equals(VALUE)).isTrue();
            delete(1, stored);
            awaitWrite();
            assertThat(node.output()).doesNotContain("no space left");
        }
    }

    @Test
    void rejectsWritesButDeletesAndRestartsWhenAnotherProgramUsesUpTheInodes() throws Exception {
        try (TestVolume volume = volume(); AutoCloseable _ = node::kill) {
            node.start();
            node.awaitReady();
            for (int key = 0; key < 3; key++) {
                assertThat(node.put(Integer.toString(key), VALUE)).isEqualTo(201);
            }
            List<Path> taken = volume.takeInodes();
            node.await("storage-full");
            assertThat(node.put("new", VALUE)).isEqualTo(507);
            delete(0, 1);
            node.awaitOutput("were freed for deletes and drains");

            node.kill();
            taken.addAll(volume.takeInodes());
            node.start();
            node.await("storage-full");
            delete(1, 2);
            assertThat(node.get("2").body().equals(VALUE)).isTrue();

            for (Path file : taken) {
                Files.delete(file);
            }
            awaitWrite();
        }
    }

    private TestVolume volume() throws Exception {
        return TestVolume.withInodes(Files.createDirectories(node.data()), 512, INODES);
    }

    private void delete(int from, int to) throws Exception {
        for (int key = from; key < to; key++) {
            assertThat(node.send(node.request("/kv/" + key).DELETE())).as("DELETE %d", key).isEqualTo(204);
        }
    }

    private void awaitWrite() {
        await().atMost(TIMEOUT).until(() -> node.put("new", VALUE) == 201);
    }
}
