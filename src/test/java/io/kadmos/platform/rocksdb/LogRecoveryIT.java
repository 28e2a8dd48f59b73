package io.kadmos.platform.rocksdb;

import static io.kadmos.platform.rocksdb.DiskProbe.bytes;
import static io.kadmos.platform.rocksdb.DiskProbe.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.springframework.util.FileSystemUtils;

import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.storage.StorageException;

/** A database whose logs are corrupt or torn after a crash either has every acknowledged write or does not open. */
final class LogRecoveryIT {

    private static final long CACHE_BYTES = 1 << 20;
    private static final int KEYS = 4;
    private static final String WAL = ".log";
    private static final String MANIFEST = "MANIFEST";
    private static final String SYNCED = "SYNCED";
    private static final int LENGTH_HIGH_BYTE = 5;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0x01, 0x80})
    void noFlippedBitInTheWriteAheadLogLosesAWriteSilently(int bit) throws Exception {
        crashAfterWrites(0, KEYS, "value");
        assertThat(offsetsThatLoseWrites(WAL, bit, 1)).isEmpty();
    }

    /** The second start moves the first writes into a table, which only the manifest refers to. */
    @Test
    void noFlippedBitInTheManifestLosesAWriteSilently() throws Exception {
        crashAfterWrites(0, KEYS / 2, "value");
        crashAfterWrites(KEYS / 2, KEYS, "value");
        assertThat(offsetsThatLoseWrites(MANIFEST, 0x40, 1)).isEmpty();
    }

    @Test
    void recordsThatSpanBlocksAreCheckedToo() throws Exception {
        crashAfterWrites(0, KEYS, "x".repeat(40_000));
        assertThat(countKeys(copy())).isEqualTo(KEYS);
        assertThat(offsetsThatLoseWrites(WAL, 0x80, 8_192)).isEmpty();
    }

    @Test
    void aLogThatLostWholeRecordsIsRefused() throws Exception {
        crashAfterWrites(0, KEYS, "value");
        Path log = file(crashed(), WAL);
        Files.write(log, Arrays.copyOf(Files.readAllBytes(log), (int) Files.size(log) / 2));
        assertThatThrownBy(() -> countKeys(crashed())).isInstanceOf(StorageException.class)
                .hasMessageContaining("write-ahead log").hasMessageContaining("2 of 4").hasMessageNotContaining("\n");
    }

    /** Versions before 0.3.0 write no such file, and a power loss can leave it outdated or empty. */
    @ParameterizedTest
    @ValueSource(ints = {LENGTH_HIGH_BYTE, 20})
    void corruptionBeforeAnIntactRecordIsRefusedWithoutTheSyncedPosition(int offset) throws Exception {
        crashAfterWrites(0, KEYS, "value");
        Files.write(crashed().resolve(SYNCED), new byte[0]);
        assertThat(countKeys(copy())).isEqualTo(KEYS);
        flip(file(crashed(), WAL), offset, 0x40);
        assertThatThrownBy(() -> countKeys(crashed())).isInstanceOf(StorageException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 70_000})
    void aTornLastRecordFollowedByZerosIsDropped(int zeros) throws Exception {
        crashAfterWrites(0, KEYS, "value");
        byte[] log = Files.readAllBytes(file(crashed(), WAL));
        int recordBytes = log.length / KEYS;
        for (int kept = 1; kept < recordBytes; kept += 3) {
            Path torn = copy();
            byte[] longer = Arrays.copyOf(log, log.length + kept + zeros);
            System.arraycopy(log, log.length - recordBytes, longer, log.length, kept);
            Files.write(file(torn, WAL), longer);
            assertThat(countKeys(torn)).as("%d bytes of the record", kept).isEqualTo(KEYS);
            assertThat(countKeys(torn)).as("the next start").isEqualTo(KEYS);
        }
    }

    @Test
    void aRefusalChangesNothingAndAnOperatorCanAcceptTheLossOnce() throws Exception {
        crashAfterWrites(0, KEYS, "value");
        Path log = file(crashed(), WAL);
        flip(log, (int) Files.size(log) / 2 + LENGTH_HIGH_BYTE, 0x40);
        byte[] corrupt = Files.readAllBytes(log);
        Path consent = crashed().resolve("ACCEPT-DATA-LOSS");
        assertThatThrownBy(() -> countKeys(crashed())).hasMessageContaining(consent.toString());
        assertThat(log).hasBinaryContent(corrupt);

        Files.createFile(consent);
        assertThat(countKeys(crashed())).isEqualTo(KEYS / 2);
        assertThat(consent).doesNotExist();
        assertThat(countKeys(crashed())).isEqualTo(KEYS / 2);
    }

    /** Without fsync the position could reach the disk before the log does. */
    @Test
    void writesWithoutSyncMayLoseTheirTail() throws Exception {
        try (RocksStore store = RocksStore.open(crashed(), false, CACHE_BYTES)) {
            write(store, 0, KEYS, "value");
        }
        Path log = file(crashed(), WAL);
        Files.write(log, Arrays.copyOf(Files.readAllBytes(log), (int) Files.size(log) / 2));
        assertThat(countKeys(crashed())).isEqualTo(KEYS / 2);
    }

    private List<Integer> offsetsThatLoseWrites(String name, int bit, int stride) throws IOException {
        List<Integer> lost = new ArrayList<>();
        long size = Files.size(file(crashed(), name));
        for (int offset = 0; offset < size; offset += stride) {
            Path copy = copy();
            flip(file(copy, name), offset, bit);
            try {
                if (countKeys(copy) < KEYS) {
                    lost.add(offset);
                }
            } catch (StorageException refusal) {
                assertThat(refusal).hasMessageContaining("cannot be opened");
            }
        }
        return lost;
    }

    /** Leaves the files as a killed process does: they are copied while the database is open. */
    private void crashAfterWrites(int from, int to, String value) throws IOException, RocksDBException {
        Path running = directory.resolve("running");
        try (RocksStore store = RocksStore.open(running, true, CACHE_BYTES)) {
            write(store, from, to, value);
            FileSystemUtils.deleteRecursively(crashed());
            FileSystemUtils.copyRecursively(running, crashed());
        }
    }

    private static void write(RocksStore store, int from, int to, String value) throws RocksDBException {
        for (int i = from; i < to; i++) {
            store.commit(List.of(List.of(put("key-" + i, value))));
        }
    }

    private static long countKeys(Path database) {
        try (RocksStore store = RocksStore.open(database, true, CACHE_BYTES)) {
            return IntStream.range(0, KEYS).filter(i -> store.read(bytes("key-" + i)) instanceof Reading.Found).count();
        }
    }

    private Path crashed() {
        return directory.resolve("crashed");
    }

    private Path copy() throws IOException {
        Path copy = directory.resolve("copy");
        FileSystemUtils.deleteRecursively(copy);
        FileSystemUtils.copyRecursively(crashed(), copy);
        return copy;
    }

    private static Path file(Path database, String name) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            return files.filter(each -> each.getFileName().toString().contains(name)).max(Path::compareTo)
                    .orElseThrow();
        }
    }

    private static void flip(Path file, int offset, int bit) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[offset] ^= (byte) bit;
        Files.write(file, content);
    }
}
