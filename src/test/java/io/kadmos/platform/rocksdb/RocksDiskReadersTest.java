package io.kadmos.platform.rocksdb;

import static io.kadmos.platform.rocksdb.DiskProbe.put;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.storage.BodyTable;
import io.kadmos.platform.net.VertxEventLoop;

/** Tests that rows do not wait for large values. A named pipe in place of a value's file blocks its reader. */
@EnabledOnOs(OS.LINUX)
final class RocksDiskReadersTest {

    private static final RocksDisk.Settings SETTINGS = new RocksDisk.Settings(true, 1, 1 << 20, 16 << 20, true);
    private static final List<byte[]> BODIES = List.of(new byte[]{BodyTable.firstKey()[0], 1},
            new byte[]{BodyTable.firstKey()[0], 2});
    /** Enough that the row in the middle shares no block with the entries of the bodies. */
    private static final int ROWS = 1_000;
    private static final String ROW = "x".repeat(200);

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsRowsWhileBothBodyReadersAreBlocked() throws Exception {
        try (VertxEventLoop loop = VertxEventLoop.start(_ -> {})) {
            writeBodiesAndRows(loop);
            // The start flushes the log to a table, so the rows are no longer in memory.
            try (RocksDisk disk = RocksDisk.open(directory, SETTINGS, loop, _ -> {})) {
                List<Path> pipes = replaceValueFilesWithPipes();
                AtomicInteger bodiesRead = new AtomicInteger();
                loop.execute(() -> BODIES.forEach(key -> disk.get(key, _ -> bodiesRead.incrementAndGet())));

                // Opening a pipe waits for its reader, which then waits until the pipe is closed.
                try (OutputStream _ = Files.newOutputStream(pipes.get(0));
                        OutputStream _ = Files.newOutputStream(pipes.get(1))) {
                    assertThat(new DiskProbe(disk, loop).get("row-" + ROWS / 2)).isEqualTo(ROW);
                    assertThat(bodiesRead).hasValue(0);
                }
            }
        }
    }

    private void writeBodiesAndRows(VertxEventLoop loop) {
        try (RocksDisk disk = RocksDisk.open(directory, SETTINGS, loop, _ -> {})) {
            DiskProbe probe = new DiskProbe(disk, loop);
            loop.execute(() -> disk.raiseFormat());
            probe.write(IntStream.range(0, ROWS).mapToObj(i -> put("row-" + i, ROW)).toArray(Edit[]::new));
            BODIES.forEach(key -> probe.write(new Edit(key, new byte[ValueFiles.MIN_BYTES])));
        }
    }

    private List<Path> replaceValueFilesWithPipes() throws IOException, InterruptedException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(directory.resolve("values"))) {
            files = listed.toList();
        }
        assertThat(files).hasSameSizeAs(BODIES);
        for (Path file : files) {
            Files.delete(file);
            assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor()).isZero();
        }
        return files;
    }
}
