package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** Tests that the history of a database does not accumulate in its files. */
@Tag("long")
final class AgedStoreTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long CACHE_BYTES = 8 << 20;
    private static final int PAGE_BYTES = 4 << 10;
    /** The MANIFEST names the first and last key of each new table, so a long key ages it quickly. */
    private static final String LONG_KEY = "x".repeat(8 << 10);

    @TempDir
    private Path directory;

    @Test
    void theManifestStaysSmall() throws Exception {
        try (RocksStore store = open()) {
            for (int i = 0; i < 150; i++) {
                put(store, "value " + i);
                store.blobs().compactAllTables();
            }
            assertThat(manifestBytes()).isLessThan(2 * RocksStore.MANIFEST_BYTES);
        }
        assertReopensWith("value 149");
    }

    /** The space ends in the old MANIFEST, early in the new one, or late in the new one. */
    @ParameterizedTest
    @ValueSource(ints = {4, 8, 16})
    void aNewManifestOnAFullVolumeLosesNothingAndWritesResume(int freePages) throws Exception {
        try (TestVolume volume = TestVolume.inMemory(directory, 96)) {
            try (RocksStore store = open()) {
                ageUntilACompactionReplacesTheManifest(store);
                put(store, "before");
                Path spare = Files.write(directory.resolve("spare"), new byte[freePages * PAGE_BYTES]);
                Path neighbour = volume.fill();
                Files.delete(spare);

                assertThatThrownBy(store.blobs()::compactAllTables).hasMessageContaining("MANIFEST");
                assertThat(read(store)).isEqualTo("before");

                Files.delete(neighbour);
                await().atMost(TIMEOUT)
                        .ignoreExceptionsMatching(
                                e -> e instanceof RocksDBException full && RocksStore.isOutOfSpace(full))
                        .untilAsserted(() -> {
                            assertThat(read(store)).isIn("before", "after");
                            put(store, "after");
                            store.blobs().compactAllTables();
                        });
                assertThat(manifestBytes()).isLessThan(RocksStore.MANIFEST_BYTES);
            }
            assertReopensWith("after");
        }
    }

    @Test
    void theIndexIsCompactedOnceAfterManyRemovals() throws Exception {
        try (RocksStore store = open()) {
            List<String> keys = LongStream.range(0, IndexCompaction.MIN_ENTRIES).mapToObj(i -> "k" + i).toList();
            store.commit(List.of(keys.stream().map(key -> DiskProbe.put(key, key)).toList()));
            store.blobs().compactAllTables();
            store.commit(List.of(keys.stream().map(DiskProbe::delete).toList()));
            store.measure();
            assertThat(store.tablesBytes()).isPositive();

            await().atMost(TIMEOUT).until(() -> store.indexCompaction().isDue(store.tablesBytes()));
            assertThat(store.indexCompaction().isDue(1L << 30)).as("in a large database").isFalse();
            store.indexCompaction().run();

            store.measure();
            assertThat(store.tablesBytes()).isZero();
            assertThat(store.indexCompaction().isDue(0)).isFalse();
        }
    }

    private void ageUntilACompactionReplacesTheManifest(RocksStore store) throws Exception {
        for (int i = 0; manifestBytes() + 2L * LONG_KEY.length() < RocksStore.MANIFEST_BYTES; i++) {
            assertThat(i).isLessThan(1_000);
            put(store, "old");
            store.blobs().compactAllTables();
        }
    }

    private void assertReopensWith(String value) {
        try (RocksStore store = open()) {
            assertThat(read(store)).isEqualTo(value);
        }
    }

    private RocksStore open() {
        return RocksStore.open(directory.resolve("db"), true, CACHE_BYTES);
    }

    private static void put(RocksStore store, String value) throws RocksDBException {
        store.commit(List.of(List.of(DiskProbe.put(LONG_KEY, value))));
    }

    private static String read(RocksStore store) {
        return DiskProbe.text(store.read(DiskProbe.bytes(LONG_KEY)));
    }

    private long manifestBytes() throws IOException {
        Path database = directory.resolve("db");
        return Files.size(database.resolve(Files.readString(database.resolve("CURRENT")).strip()));
    }
}
