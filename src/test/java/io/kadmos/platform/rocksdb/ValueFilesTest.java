package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.storage.BodyTable;
import io.kadmos.platform.net.VertxEventLoop;

/** Tests the files of large values beside a real database, with a restart between any two steps of a commit. */
final class ValueFilesTest {

    private static final byte[] KEY = {BodyTable.firstKey()[0], 1};
    private static final byte[] OTHER_KEY = {BodyTable.firstKey()[0], 2};

    @TempDir
    private Path directory;
    private RocksStore store;
    private ValueFiles files;

    @BeforeEach
    void open() {
        store = RocksStore.open(directory, true, 1 << 20);
        files = ValueFiles.open(directory, store);
        files.turnOn();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void onlyTheLatestValueOfAKeyKeepsAFile() throws Exception {
        commit(put(KEY, 1));
        commit(put(KEY, 2), put(OTHER_KEY, 3), put(KEY, 4), new Edit(OTHER_KEY, null));

        assertOnlyValue(4);
        assertThat(files.read(OTHER_KEY)).isEqualTo(new Reading.Absent());
    }

    @Test
    void aFileStaysExactlyAsLongAsASnapshotRefersToIt() throws Exception {
        commit(put(KEY, 1), put(OTHER_KEY, 2));
        PinnedFiles.Pin older = files.pins().pin(store.durableEdits());
        commit(put(KEY, 3));
        PinnedFiles.Pin newer = files.pins().pin(store.durableEdits());
        commit(put(KEY, 4), new Edit(OTHER_KEY, null));
        commit(put(KEY, 5));
        assertThat(list()).as("the values 1, 2, 3 and 5").hasSize(4);

        files.pins().unpin(newer);
        assertThat(list()).as("the values 1, 2 and 5").hasSize(3);
        files.pins().unpin(older);
        assertOnlyValue(5);
    }

    @Test
    void aSmallerValueFreesTheFileWithoutWorkForTheCollector() throws Exception {
        commit(put(KEY, 1));
        commit(new Edit(KEY, new byte[ValueFiles.MIN_BYTES - 1], ValueFiles.MIN_BYTES));

        assertThat(read(KEY)).hasSize(ValueFiles.MIN_BYTES - 1);
        assertThat(list()).isEmpty();
        assertThat(store.blobs().replacedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedCommitLeavesOneValueAndOneFile(boolean isCommitted) throws Exception {
        commit(put(KEY, 1));
        ValueFiles.Change change = files.plan(List.of(List.of(put(KEY, 2))), true);
        change.writeFiles();
        if (isCommitted) {
            change.commit();
        }
        assertThat(list()).hasSize(2);
        close();
        open();

        assertOnlyValue(isCommitted ? 2 : 1);
    }

    @Test
    void withTheFeatureOffExistingFilesAreReadAndFreed() throws Exception {
        commit(put(KEY, 1));
        files = ValueFiles.open(directory, store);
        assertOnlyValue(1);

        commit(put(KEY, 2));
        assertThat(read(KEY)).isEqualTo(value(2));
        assertThat(list()).isEmpty();

        files.turnOn();
        commit(new Edit(KEY, value(3), ValueFiles.MIN_BYTES));
        assertOnlyValue(3);
        assertThat(store.blobs().replacedBytes()).isEqualTo(ValueFiles.MIN_BYTES);
    }

    @Test
    void theCollectorKeepsAnOlderValueCompressed() throws Exception {
        store.commit(List.of(List.of(put(KEY, 1))));
        try (VertxEventLoop loop = VertxEventLoop.start(_ -> {})) {
            DiskWriter writer = DiskWriter.start(files, new FreeSpaceMonitor(directory, 1, store, Ballast.NONE), loop,
                    _ -> {});
            writer.rewrite(List.of(KEY));
            assertThat(writer.close(Duration.ofMinutes(1))).isTrue();
        }

        assertThat(store.durableEdits()).isEqualTo(2);
        assertThat(files.bytes()).isZero();
    }

    @Test
    void theNameOfALostFileIsNotReused() throws Exception {
        commit(put(OTHER_KEY, 1));
        Files.delete(list().getFirst());
        close();
        open();
        commit(put(KEY, 2));
        assertThat(files.read(OTHER_KEY)).isEqualTo(new Reading.Absent());

        commit(new Edit(OTHER_KEY, null));
        assertOnlyValue(2);
    }

    @Test
    void aStartKeepsFilesWhoseReferencesAreBeyondTheFirstPage() throws Exception {
        commit(put(KEY, 1));
        store.commit(List.of(IntStream.range(0, 10_000).mapToObj(i -> new Edit(
                new byte[]{'f', 0, (byte) (i >> 8), (byte) i}, new ValueFiles.Reference(100 + i, 0).entry()))
                .toList()));
        close();
        open();

        assertOnlyValue(1);
    }

    @Test
    void aStartKeepsAllFilesIfTheReferencesAreUnreadable() throws Exception {
        commit(put(KEY, 1));
        store.blobs().compactAllTables();
        close();
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(directory, "*.sst")) {
            for (Path table : tables) {
                byte[] content = Files.readAllBytes(table);
                content[0] ^= 1;
                Files.write(table, content);
            }
        }
        open();

        assertThat(files.read(KEY)).isInstanceOf(Reading.Unreadable.class);
        assertThat(list()).hasSize(1);
    }

    @Test
    void aReadDuringOverwritesFindsAWholeValue() throws Exception {
        commit(put(KEY, 0));
        try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
            Future<?> writes = writer.submit(() -> {
                for (int i = 0; i < 100; i++) {
                    commit(put(KEY, i));
                }
                return null;
            });
            do {
                byte[] found = read(KEY);
                assertThat(Arrays.mismatch(found, value(found[0]))).isNegative();
            } while (!writes.isDone());
            writes.get();
        }
    }

    private void assertOnlyValue(int content) throws IOException {
        assertThat(Arrays.mismatch(read(KEY), value(content))).isNegative();
        assertThat(list()).hasSize(1);
        assertThat(files.bytes()).isEqualTo(ValueFiles.MIN_BYTES);
    }

    private void commit(Edit... edits) throws IOException, RocksDBException {
        ValueFiles.Change change = files.plan(Stream.of(edits).map(List::of).toList(), true);
        change.writeFiles();
        change.commit();
        change.deleteReplacedFiles();
    }

    private byte[] read(byte[] key) {
        return ((Reading.Found) files.read(key)).value();
    }

    private List<Path> list() throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve("values"))) {
            return all.toList();
        }
    }

    private static Edit put(byte[] key, int content) {
        return new Edit(key, value(content));
    }

    private static byte[] value(int content) {
        byte[] value = new byte[ValueFiles.MIN_BYTES];
        Arrays.fill(value, (byte) content);
        return value;
    }
}
