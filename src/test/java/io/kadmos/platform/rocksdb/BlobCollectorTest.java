package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.storage.BodyTable;

/** Tests that the space of deleted values returns without any further write. */
final class BlobCollectorTest {

    private static final int MIB = 1 << 20;
    private static final int VALUES = 32;

    @TempDir
    private Path directory;
    private RocksStore store;
    private boolean isShort;
    private int moved;

    @BeforeEach
    void storeValues() throws Exception {
        store = RocksStore.open(directory, false, 8 * MIB);
        store.useBlobFiles();
        for (int i = 0; i < VALUES; i++) {
            store.commit(List.of(List.of(new Edit(key(i), value(i)))));
        }
        collect();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void blobFilesCountAsStoredBytesAndAreFreedWhenAllValuesAreDeleted() throws Exception {
        assertThat(blobBytes()).isBetween(32L * MIB, 33L * MIB);
        assertThat(store.bytes()).isGreaterThanOrEqualTo(32L * MIB);

        delete(_ -> true);
        collect();

        awaitBlobBytesBelow(1);
        store.measure();
        assertThat(store.bytes()).isLessThan(MIB);
    }

    @Test
    void liveValuesMoveOutOfFilesThatAreHalfGarbage() throws Exception {
        delete(i -> i % 2 == 0);
        collect();

        awaitBlobBytesBelow(18L * MIB);
        assertThat(blobBytes()).isGreaterThanOrEqualTo(16L * MIB);
        for (int i = 1; i < VALUES; i += 2) {
            assertThat(((Reading.Found) store.read(key(i))).value()).isEqualTo(value(i));
        }
    }

    @Test
    void noValueMovesDuringASnapshotAndAPassIsDueAfterIt() throws Exception {
        delete(i -> i % 2 == 0);
        Snapshot snapshot = store.snapshot();
        store.blobs().snapshotTaken();
        delete(i -> i % 4 == 1);
        assertThat(collect()).isEqualTo(BlobCollector.Result.DONE);
        assertThat(moved).isZero();
        assertThat(((Reading.Found) store.read(snapshot, key(1))).value()).isEqualTo(value(1));

        store.release(snapshot);
        store.blobs().snapshotReleased();
        assertThat(store.blobs().replacedBytes()).isGreaterThanOrEqualTo(8L * MIB);
        collect();
        awaitBlobBytesBelow(10L * MIB);
        assertThat(blobBytes()).isGreaterThanOrEqualTo(8L * MIB);
    }

    @Test
    void aLittleGarbageIsRemovedOnlyWhenTheVolumeIsFull() throws Exception {
        delete(i -> i % 16 == 0);
        collect();
        assertThat(blobBytes()).isGreaterThan(32L * MIB);

        isShort = true;
        collect();
        awaitBlobBytesBelow(31L * MIB);
    }

    @Test
    void freeingRecentValuesMovesNoOlderFile() throws Exception {
        delete(i -> i >= VALUES - 6 && i % 2 == 0);
        assertThat(store.blobs().reclaimableBytes()).isEqualTo(3L * MIB);
        isShort = true;
        collect();

        awaitBlobBytesBelow(30L * MIB);
        assertThat(moved).isLessThan(12);
        assertThat(store.blobs().reclaimableBytes()).isZero();
    }

    @Test
    void aCorruptBlobKeepsOnlyItsOwnFileUntilItIsReplaced() throws Exception {
        try (Stream<Path> files = Files.list(directory)) {
            Path oldest = files.filter(file -> file.toString().endsWith(".blob")).sorted().findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(oldest);
            bytes[1000] ^= 1;
            Files.write(oldest, bytes);
        }
        assertThat(store.read(key(0))).isInstanceOf(Reading.Unreadable.class);
        delete(i -> i % 4 != 0);

        assertThat(collect()).isEqualTo(BlobCollector.Result.STUCK);
        awaitBlobBytesBelow(17L * MIB);

        store.commit(List.of(List.of(new Edit(key(0), value(0), MIB))));
        assertThat(collect()).isEqualTo(BlobCollector.Result.DONE);
        awaitBlobBytesBelow(9L * MIB);
    }

    @Test
    void largeRowsOutsideTheBodyTableAreMovedToo() throws Exception {
        byte[] row = {'r', 1};
        store.commit(List.of(List.of(new Edit(row, value(0)), new Edit(key(0), value(0)), new Edit(key(1), value(1)))));
        collect();
        delete(_ -> true);
        collect();

        awaitBlobBytesBelow(2L * MIB);
        assertThat(((Reading.Found) store.read(row)).value()).isEqualTo(value(0));
    }

    private void delete(IntPredicate isChosen) throws RocksDBException {
        for (int i = 0; i < VALUES; i++) {
            if (isChosen.test(i)) {
                store.commit(List.of(List.of(new Edit(key(i), null, MIB))));
            }
        }
    }

    private BlobCollector.Result collect() throws Exception {
        BlobCollector.Result result = BlobCollector.Result.MORE;
        for (int passes = 0; result == BlobCollector.Result.MORE; passes++) {
            assertThat(passes).isLessThan(10);
            result = store.blobs().pass(() -> isShort, this::rewrite);
        }
        store.measure();
        return result;
    }

    private void rewrite(List<byte[]> keys) throws RocksDBException {
        for (byte[] key : keys) {
            if (store.read(key) instanceof Reading.Found(var value)) {
                store.commit(List.of(List.of(new Edit(key, value))));
                moved++;
            }
        }
    }

    /** A background job of RocksDB that is still running delays the deletion of the files. */
    private void awaitBlobBytesBelow(long limit) {
        await().atMost(Duration.ofSeconds(30)).pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(blobBytes()).isLessThan(limit));
    }

    private long blobBytes() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".blob")).mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private static byte[] key(int index) {
        return new byte[]{BodyTable.firstKey()[0], (byte) (index * 37)};
    }

    private static byte[] value(int index) {
        byte[] value = new byte[MIB];
        new SplittableRandom(index).nextBytes(value);
        return value;
    }
}
