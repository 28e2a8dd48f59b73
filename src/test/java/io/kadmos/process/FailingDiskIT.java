package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.platform.rocksdb.TestVolume;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** Tests a single node whose device fails temporarily: a write reaches the page cache, but fsync returns EIO. */
@Tag("long")
final class FailingDiskIT {

    private static final int MEBIBYTES = 96;

    @TempDir
    private Path directory;

    @Test
    void endsWithoutAcknowledgingAndKeepsWhatWasDurable() throws Exception {
        ProcessNode node = new ProcessNode(directory.resolve("failing"), FreePorts.draw(),
                List.of("--kadmos.peer.bind-host=127.0.0.1", "--kadmos.http.request-deadline=20s"));
        try (TestVolume volume = TestVolume.ofFile(Files.createDirectories(directory.resolve("failing/data")),
                MEBIBYTES); AutoCloseable _ = node::kill) {
            node.start();
            node.awaitReady();
            assertThat(node.put("before", "hello")).isEqualTo(201);

            volume.fail();
            assertThat(acknowledgesAWrite(node)).isFalse();
            assertThat(node.awaitEnd()).isEqualTo(74);
            assertThat(node.output()).contains("Input/output error").doesNotContain("empty");
            volume.heal();

            node.start();
            node.awaitReady();
            assertThat(node.get("before").body()).isEqualTo("hello");
            assertThat(acknowledgesAWrite(node)).isTrue();
        }
    }

    private static boolean acknowledgesAWrite(ProcessNode node) throws InterruptedException {
        try {
            return node.put("later", "x") < 300;
        } catch (IOException e) { // the process has exited
            return false;
        }
    }
}
