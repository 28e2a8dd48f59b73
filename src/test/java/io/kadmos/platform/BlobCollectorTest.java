package io.kadmos.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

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

        assertThat(blobBytes()).isZero();
        assertThat(store.bytes()).isLessThan(MIB);
    }

    @Test
    void liveValuesMoveOutOfFilesThatAreHalfGarbage() throws Exception {
        delete(i -> i % 2 == 0);
        collect();

        assertThat(blobBytes()).isBetween(16L * MIB, 18L * MIB);
        for (int i = 1; i < VALUES; i += 2) {
            assertThat(((Reading.Found) store.read(key(i))).value()).isEqualTo(value(i));
        }
    }

    @Test
    void aLittleGarbageIsRemovedOnlyWhenTheVolumeIsFull() throws Exception {
        delete(i -> i % 16 == 0);
        collect();
        assertThat(blobBytes()).isGreaterThan(32L * MIB);

        store.blobs().volumeIsFull();
        collect();
        assertThat(blobBytes()).isLessThan(31L * MIB);
    }

    private void delete(IntPredicate isChosen) throws RocksDBException {
        for (int i = 0; i < VALUES; i++) {
            if (isChosen.test(i)) {
                store.commit(List.of(List.of(new Edit(key(i), null))));
            }
        }
    }

    private void collect() throws RocksDBException, IOException {
        for (int passes = 1; store.blobs().pass(); passes++) {
            assertThat(passes).isLessThan(10);
        }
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
