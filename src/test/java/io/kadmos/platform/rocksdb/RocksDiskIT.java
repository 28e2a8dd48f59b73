package io.kadmos.platform.rocksdb;

import static io.kadmos.platform.rocksdb.DiskProbe.bytes;
import static io.kadmos.platform.rocksdb.DiskProbe.delete;
import static io.kadmos.platform.rocksdb.DiskProbe.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.runtime.Disk.Scanned;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.storage.StorageException;
import io.kadmos.platform.net.VertxEventLoop;

/** Tests opening, closing and corrupting a real RocksDB database in a real directory. */
final class RocksDiskIT {

    private static final long QUEUE_BYTES = 1 << 20;
    private static final long CACHE_BYTES = 16 << 20;
    private static final RocksDisk.Settings SETTINGS = new RocksDisk.Settings(true, 1, QUEUE_BYTES, CACHE_BYTES, true);

    @TempDir
    private Path directory;
    private VertxEventLoop loop;

    @BeforeEach
    void startLoop() {
        loop = VertxEventLoop.start(bug -> {});
    }

    @AfterEach
    void stopLoop() {
        loop.close();
    }

    @Test
    void findsEverythingAgainAfterReopening() {
        opened(disk -> {
            disk.write(put("a", "1"), put("b", "2"));
            disk.write(delete("a"), put("c", ""));
            return "";
        });
        assertThat(opened(disk -> disk.get("a") + "," + disk.get("b") + "," + disk.get("c"))).isEqualTo("absent,2,");
    }

    @Test
    void countsEveryChangeAlsoAfterReopening() {
        assertThat(opened(disk -> String.valueOf(disk.disk().durableEdits()))).isEqualTo("0");
        String written = opened(disk -> {
            disk.write(put("a", "1"), put("b", "2"));
            disk.write(put("a", "1"), delete("b"), delete("none"));
            return String.valueOf(disk.disk().durableEdits());
        });
        assertThat(written).isEqualTo("5");
        assertThat(opened(disk -> String.valueOf(disk.disk().durableEdits()))).isEqualTo("5");
    }

    @Test
    void scansInUnsignedOrderUpToTheLimit() {
        assertThat(opened(disk -> {
            disk.write(put("ÿ", "4"), put("b", "2"), put("a", "1"), put("c", "3"));
            return disk.scan("a", "c", 10) + "; " + disk.scan("a", "\uffff", 3) + "; " + disk.scan("d", "\uffff", 9);
        })).isEqualTo("a=1 b=2; a=1 b=2 c=3; ÿ=4");
    }

    @Test
    void seesABatchBeforeItIsDurable() {
        String seen = opened(disk -> disk.ask(reply -> {
            disk.disk().write(List.of(put("a", "1"), put("b", "2")), () -> {});
            disk.disk().write(List.of(delete("b")), () -> {});
            disk.disk().get(bytes("a"), a -> disk.disk().get(bytes("b"),
                    b -> reply.accept(DiskProbe.text(a) + "," + DiskProbe.text(b))));
        }));
        assertThat(seen).isEqualTo("1,absent");
    }

    @Test
    void scansWhatWasHandedOverBefore() {
        assertThat(opened(disk -> disk.ask(reply -> {
            disk.disk().write(List.of(put("a", "1"), put("b", "2")), () -> {});
            disk.disk().scan(bytes("a"), bytes("z"), Bounds.of(10), scanned -> reply.accept(DiskProbe.text(scanned)));
        }))).isEqualTo("a=1 b=2");
    }

    @Test
    void readsManyKeysInTheirOrderIncludingQueuedWrites() {
        List<String> keys = IntStream.range(0, 333).mapToObj(String::valueOf).toList();

        String read = opened(disk -> {
            disk.write(keys.stream().map(key -> put(key, key)).toArray(Edit[]::new));
            return disk.ask(reply -> {
                disk.disk().write(List.of(delete("200")), () -> {});
                disk.disk().getAll(keys.stream().map(DiskProbe::bytes).toList(),
                        readings -> reply.accept(readings.stream().map(DiskProbe::text).toList().toString()));
            });
        });

        assertThat(read).isEqualTo(keys.toString().replace("200", "absent"));
    }

    @Test
    void keepsReadingSmallValuesWhileTheLoopIsBusy() throws InterruptedException {
        opened(disk -> {
            disk.write(put("empty", ""));
            return "";
        });
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        EventLoop busy = new FakeLoop() {

            @Override
            public void execute(Runnable task) {
                tasks.add(task);
            }
        };
        RocksDisk disk = RocksDisk.open(directory, SETTINGS, busy, reason -> {});

        for (int i = 0; i < 100; i++) {
            disk.get(bytes("empty"), _ -> {});
            assertThat(tasks.poll(1, TimeUnit.MINUTES)).as("result %d", i).isNotNull();
        }
        disk.close(); // not after a failure, because it would wait for the blocked readers
    }

    /** The listings are two million lookups, and the read is one. */
    @Test
    void aReadFromTheDiskDoesNotQueueBehindListings() {
        opened(disk -> {
            disk.write(put("empty", "")); // an empty value is always confirmed by a reader thread
            return "";
        });
        List<byte[]> page = Collections.nCopies(10_000, bytes("empty"));
        AtomicInteger listed = new AtomicInteger();

        String listedBefore = opened(disk -> disk.ask(reply -> {
            for (int i = 0; i < 200; i++) {
                disk.disk().getAll(page, _ -> listed.incrementAndGet());
            }
            disk.disk().get(bytes("empty"), _ -> reply.accept(listed.toString()));
        }));

        assertThat(listedBefore).asInt().isLessThan(190);
    }

    @Test
    void reportsBatchesDurableInTheirOrder() {
        List<Integer> reported = new ArrayList<>();
        opened(disk -> disk.ask(reply -> {
            for (int i = 0; i < 2000; i++) {
                int number = i;
                disk.disk().write(List.of(put("k" + i % 10, "" + i)), () -> {
                    reported.add(number);
                    if (number == 1999) {
                        reply.accept("");
                    }
                });
            }
        }));
        assertThat(reported).hasSize(2000).isSorted();
        assertThat(opened(disk -> disk.get("k9"))).isEqualTo("1999");
    }

    @Test
    void notifiesOtherListenersWhenOneThrows() {
        assertThat(opened(disk -> disk.ask(reply -> {
            disk.disk().write(List.of(put("a", "1")), () -> {
                throw new IllegalStateException("a bug, on purpose");
            });
            disk.disk().write(List.of(put("a", "2")), () -> reply.accept("told"));
        }))).isEqualTo("told");
    }

    @Test
    void reportsAFlippedBitOfAValueAsUnreadable() throws IOException {
        Path table = tableOf("a", "1");
        flipBit(table, 10);
        assertThat(opened(disk -> disk.get("a") + ", " + disk.scan("a", "b", 5))).isEqualTo("unreadable, unreadable");
    }

    @Test
    void distinguishesCorruptFromAbsentValues() throws IOException {
        flipBit(tableOf("a", "1"), 10);

        try (RocksStore store = RocksStore.open(directory, true, CACHE_BYTES)) {
            assertThat(store.readAll(List.of(bytes("a"), bytes("b")))).map(DiskProbe::text)
                    .containsExactly("unreadable", "absent");
        }
    }

    @Test
    void neverTakesAFlippedBitForAbsence() throws IOException {
        Path table = tableOf("a", "1");
        byte[] intact = Files.readAllBytes(table);
        for (int offset = 0; offset < intact.length; offset += 23) {
            flipBit(table, offset);
            try {
                assertThat(opened(disk -> disk.get("a"))).as("bit flipped at " + offset).isIn("1", "unreadable");
            } catch (StorageException e) {
                assertThat(e).hasMessageContaining("cannot be opened");
            }
            Files.write(table, intact);
        }
    }

    /** One block holds the rows of about 30 keys. */
    @Test
    void salvagesWhatLiesOutsideOfACorruptBlock() throws IOException {
        int keys = 1_000;
        try (RocksStore store = RocksStore.open(directory, true, CACHE_BYTES)) {
            byte[] value = new byte[100];
            for (int i = 0; i < keys; i++) {
                new Random(i).nextBytes(value);
                store.commit(List.of(List.of(new Edit(bytes("k%04d".formatted(i)), value.clone()))));
            }
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        }
        RocksStore.open(directory, true, CACHE_BYTES).close(); // flushes the log to a table
        Path table = onlyFile(".sst");
        byte[] intact = Files.readAllBytes(table);
        for (int offset = intact.length / 2; offset < intact.length / 2 + 3_000; offset += 97) {
            flipBit(table, offset);
            try (RocksStore store = RocksStore.open(directory, true, CACHE_BYTES)) {
                assertThat(store.prepareScan(bytes("k"), bytes("l"), Bounds.of(keys), List.of()).get())
                        .isInstanceOf(Scanned.Unreadable.class);
                Scanned left = store.salvage(bytes("k"), bytes("l"), Bounds.of(2 * keys));
                assertThat(left).as("bit flipped at " + offset).isInstanceOfSatisfying(Scanned.Entries.class,
                        found -> assertThat(found.entries().stream().filter(entry -> entry.value().length > 0).count())
                                .isBetween(keys - 50L, keys - 1L));
            }
            Files.write(table, intact);
        }
    }

    @Test
    void continuesAfterCompactionHitsACorruptBlock() throws IOException, RocksDBException {
        try (RocksStore store = RocksStore.open(directory, true, CACHE_BYTES)) {
            store.commit(List.of(List.of(put("k", "lost"))));
        }
        RocksStore.open(directory, true, CACHE_BYTES).close(); // flushes the log to a table
        flipBit(onlyFile(".sst"), 5);
        assertThatThrownBy(this::writeUntilTablesAreMerged).hasMessageContaining("checksum");

        writeUntilTablesAreMerged();

        assertThat(opened(disk -> disk.get("a") + "," + disk.get("z"))).isEqualTo("4,4");
        try (RocksStore store = RocksStore.open(directory, true, CACHE_BYTES)) {
            assertThat(store.read(bytes("k"))).isInstanceOf(Reading.Unreadable.class);
        }
    }

    /** Each start creates a table that overlaps all the others. RocksDB compacts automatically from four tables. */
    private void writeUntilTablesAreMerged() throws RocksDBException {
        for (int start = 0; start < 5; start++) {
            try (RocksStore store = RocksStore.open(directory, true, CACHE_BYTES)) {
                List<List<Edit>> around = List.of(List.of(put("a", "" + start), put("z", "" + start)));
                store.commit(around);
                compactAndCommit(store, around);
            }
        }
    }

    /** The write after a failed compaction fails too, and marks the database. */
    private static void compactAndCommit(RocksStore store, List<List<Edit>> batches) throws RocksDBException {
        try {
            if (store.canCompact()) {
                store.blobs().compactAllTables();
            }
        } finally {
            store.commit(batches);
        }
    }

    @Test
    void raisesTheFormatEvenIfThisNodeCreatesNoValueFiles() {
        try (StorageDirectory data = StorageDirectory.open(directory)) {
            data.claim("kadmos", "alice", new SplittableRandom(1));
            RocksDisk.Settings settings = new RocksDisk.Settings(true, 1, QUEUE_BYTES, CACHE_BYTES, false);
            try (RocksDisk disk = RocksDisk.open(data, settings, loop, _ -> {})) {
                data.confirm();
                loop.execute(() -> disk.raiseFormat());
                new DiskProbe(disk, loop).write(put("body", "v".repeat(ValueFiles.MIN_BYTES)));
            }
        }

        assertThat(directory.resolve("identity")).content().contains("format=5");
        assertThat(directory.resolve("db/values")).doesNotExist();
    }

    @Test
    void refusesASecondOpener() {
        opened(_ -> {
            assertThatThrownBy(() -> RocksStore.open(directory, true, CACHE_BYTES))
                    .isInstanceOf(StorageException.class);
            return "";
        });
    }

    @Test
    void isFullAboveTheWatermarkOnly() {
        RocksDisk disk = RocksDisk.open(directory, new RocksDisk.Settings(true, 0, QUEUE_BYTES, CACHE_BYTES, true),
                loop,
                reason -> {});
        DiskProbe probe = new DiskProbe(disk, loop);
        probe.<Boolean>ask(reply -> {
            disk.isFull();
            reply.accept(true);
        });
        disk.close();
        assertThat(probe.<Boolean>ask(reply -> reply.accept(disk.isFull()))).isTrue();
        assertThat(opened(below -> "full: " + below.disk().isFull())).isEqualTo("full: false");
    }

    @Test
    void readsFromTheDiskWhatIsNotInMemory() {
        opened(disk -> {
            disk.write(put("a", "1"));
            return "";
        });
        RocksStore.open(directory, true, CACHE_BYTES).close();
        RocksStore store = RocksStore.open(directory, true, CACHE_BYTES);
        assertThat(store.readFromMemory(bytes("a"))).isEmpty();
        assertThat(store.read(bytes("a"))).isInstanceOf(Reading.Found.class);
        assertThat(store.readFromMemory(bytes("a"))).isPresent();
        store.close();
    }

    @Test
    void takesAnIndexThatIsNotInMemoryForNoEmptyValue() throws Exception {
        for (String value : List.of("1", "2")) { // each start flushes the log to a table
            opened(disk -> {
                disk.write(put("a", value));
                disk.write(put("b", value));
                return "";
            });
        }
        RocksStore store = RocksStore.open(directory, true, 0);
        store.blobs().compactAllTables(); // the compacted table is the first whose index can be evicted
        assertThat(store.readFromMemory(bytes("a"))).isEmpty();
        assertThat(store.read(bytes("a"))).isInstanceOf(Reading.Found.class);
        store.close();
    }

    private String opened(Function<DiskProbe, String> use) {
        RocksDisk disk = RocksDisk.open(directory, SETTINGS, loop, reason -> {});
        try {
            return use.apply(new DiskProbe(disk, loop));
        } finally {
            disk.close();
        }
    }

    /** Creates a table with one entry. */
    private Path tableOf(String key, String value) throws IOException {
        opened(disk -> {
            disk.write(put(key, value));
            return "";
        });
        opened(disk -> disk.get(key));
        return onlyFile(".sst");
    }

    private Path onlyFile(String suffix) throws IOException {
        try (var files = Files.list(directory)) {
            List<Path> found = files.filter(each -> each.toString().endsWith(suffix) && each.toFile().length() > 0)
                    .toList();
            assertThat(found).hasSize(1);
            return found.getFirst();
        }
    }

    private static void flipBit(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }
}
