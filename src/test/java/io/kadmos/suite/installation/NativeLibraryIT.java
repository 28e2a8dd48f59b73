package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.platform.rocksdb.TestVolume;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** Where a node unpacks the native library of RocksDB. A node's temporary directory contains its data directory. */
@Tag("long")
final class NativeLibraryIT {

    /** Large enough for the data directory to be the first choice. Only used pages take memory. */
    private static final int VOLUME_MEBIBYTES = 2048;

    @TempDir
    private Path directory;
    private ProcessNode node;

    @BeforeEach
    void create() {
        node = new ProcessNode(directory.resolve("node"), FreePorts.draw(), List.of());
    }

    @AfterEach
    void kill() {
        node.kill();
    }

    @Test
    void unpacksOnceAndReplacesATruncatedCopy() throws Exception {
        startAndKill();
        assertThat(libraries()).hasSize(1);
        Path library = libraries().getFirst();
        long size = Files.size(library);
        Files.setLastModifiedTime(library, FileTime.fromMillis(0));

        startAndKill();
        assertThat(libraries()).containsExactly(library);
        assertThat(Files.getLastModifiedTime(library).toMillis()).isZero();

        Files.write(library, new byte[100]);
        startAndKill();
        assertThat(library).hasSize(size);
    }

    @Test
    void needsOnlyOneDirectoryThatAllowsExecution() throws Exception {
        Path home = Files.createDirectory(directory.resolve("node"));
        try (TestVolume temporary = TestVolume.inMemory(home, VOLUME_MEBIBYTES);
                TestVolume data = TestVolume.inMemory(Files.createDirectory(home.resolve("data")), VOLUME_MEBIBYTES)) {
            data.forbidExecution();
            startAndKill();
            assertThat(libraries()).isEmpty();

            temporary.forbidExecution();
            node.start();
            assertThat(node.awaitEnd()).isEqualTo(1);
            assertThat(node.output()).contains("noexec", home.resolve("data").toString(), "-Djava.io.tmpdir");

            data.allowExecution();
            startAndKill();
        }
    }

    private void startAndKill() throws IOException, InterruptedException {
        try {
            node.start();
            node.awaitReady();
        } finally {
            node.kill();
        }
    }

    private List<Path> libraries() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(each -> each.getFileName().toString().startsWith("librocksdb")).toList();
        }
    }
}
