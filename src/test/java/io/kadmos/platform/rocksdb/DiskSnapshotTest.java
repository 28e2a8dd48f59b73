package io.kadmos.platform.rocksdb;

import static io.kadmos.platform.rocksdb.DiskProbe.bytes;
import static io.kadmos.platform.rocksdb.DiskProbe.delete;
import static io.kadmos.platform.rocksdb.DiskProbe.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.platform.MemoryDisk;
import io.kadmos.platform.net.VertxEventLoop;

/** Tests the snapshots of both storage engines. */
final class DiskSnapshotTest {

    private static final RocksDisk.Settings SETTINGS = new RocksDisk.Settings(true, 1, 1 << 20, 16 << 20, true);
    /** A key of the body table, whose large values have their own files. */
    private static final String BODY = "body";
    private static final String LARGE = "x".repeat(ValueFiles.MIN_BYTES);

    @TempDir
    private Path directory;

    @Test
    void rocksDbKeepsTheFileOfAReplacedValueUntilTheSnapshotIsClosed() {
        try (VertxEventLoop loop = VertxEventLoop.start(_ -> {});
                RocksDisk disk = RocksDisk.open(directory, SETTINGS, loop, _ -> {})) {
            disk.raiseFormat();
            Disk.Snapshot snapshot = takeBetweenTwoBatches(new DiskProbe(disk, loop));
            assertThat(directory.resolve("values").toFile().list()).hasSize(1);

            loop.execute(snapshot::close);
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(directory.resolve("values")).isEmptyDirectory());
            assertThat(get(new DiskProbe(disk, loop), snapshot, "a")).isEqualTo("unreadable");
            var _ = new DiskProbe(disk, loop).<Disk.Snapshot>ask(open -> open.accept(disk.snapshot()));
        }
    }

    @Test
    void theMemoryEngineCountsAReplacedValueUntilTheSnapshotIsClosed() {
        try (VertxEventLoop loop = VertxEventLoop.start(_ -> {})) {
            MemoryDisk disk = new MemoryDisk(loop, 1 << 20);
            DiskProbe probe = new DiskProbe(disk, loop);
            Disk.Snapshot snapshot = takeBetweenTwoBatches(probe);
            assertThat(disk.bytes()).isGreaterThan(LARGE.length());

            loop.execute(snapshot::close);
            assertThat(probe.get("a")).isEqualTo("new");
            assertThat(disk.bytes()).isLessThan(1_000);
        }
    }

    /** Neither batch is durable when the snapshot is taken. */
    private static Disk.Snapshot takeBetweenTwoBatches(DiskProbe probe) {
        Disk.Snapshot snapshot = probe.ask(done -> {
            probe.disk().write(List.of(put("a", "old"), put("aa", "deleted"), put(BODY, LARGE)), () -> {});
            Disk.Snapshot taken = probe.disk().snapshot();
            probe.disk().write(List.of(put("a", "new"), delete("aa"), put("ab", "created"), delete(BODY)),
                    () -> done.accept(taken));
        });
        assertThat(DiskProbe.text(
                probe.<Disk.Scanned>ask(reply -> snapshot.scan(bytes("a"), bytes("b"), Disk.Bounds.of(10), reply))))
                .isEqualTo("a=old aa=deleted");
        assertThat(get(probe, snapshot, "ab")).isEqualTo("absent");
        assertThat(get(probe, snapshot, BODY)).hasSameSizeAs(LARGE);
        return snapshot;
    }

    private static String get(DiskProbe probe, Disk.Snapshot snapshot, String key) {
        return DiskProbe.text(probe.<Disk.Reading>ask(reply -> snapshot.get(bytes(key), reply)));
    }
}
