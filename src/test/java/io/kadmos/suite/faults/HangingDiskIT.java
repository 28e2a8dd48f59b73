package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.platform.rocksdb.TestVolume;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** Tests a single node whose volume hangs: on a frozen file system, a write neither completes nor fails. */
@Tag("long")
final class HangingDiskIT {

    private static final int MEBIBYTES = 96;

    @TempDir
    private Path directory;

    @Test
    void reportsAHangingDiskAndRecoversWithIt() throws Exception {
        ProcessNode node = new ProcessNode(directory.resolve("hung"), FreePorts.draw(),
                List.of("--kadmos.peer.bind-host=127.0.0.1"));
        try (TestVolume volume = TestVolume.ofFile(Files.createDirectories(directory.resolve("hung/data")),
                MEBIBYTES)) {
            node.start();
            node.awaitReady();
            assertThat(node.put("greeting", "hello")).isEqualTo(201);

            volume.freeze();
            assertThat(node.put("greeting", "later")).isEqualTo(503);
            node.await("\"reason\":\"disk-stalled\"");
            volume.thaw();

            node.awaitReady();
            assertThat(node.put("greeting", "again")).isEqualTo(204);
            assertThat(node.get("greeting").body()).isEqualTo("again");
            node.kill();
        } finally {
            node.kill();
        }
    }
}
