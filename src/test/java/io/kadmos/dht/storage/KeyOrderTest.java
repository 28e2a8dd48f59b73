package io.kadmos.dht.storage;

import static io.kadmos.dht.storage.SampleRows.ballot;
import static io.kadmos.dht.storage.SampleRows.record;
import static io.kadmos.dht.storage.SampleRows.tombstone;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.FakeLoop;

class KeyOrderTest {

    private static final KeyRange ALL = KeyRange.of("", "");

    private final ManualDisk disk = new ManualDisk();
    private final FakeLoop loop = new FakeLoop();
    private final List<Key> reportedCorrupt = new ArrayList<>();
    private Rows rows = restart(1 << 20);

    @Test
    void rowsAreListedInTheOrderOfTheirKeysWhicheverSlotsTheyLieIn() {
        List<String> keys = IntStream.range(100, 200).mapToObj(i -> "users/" + i).toList();
        keys.reversed().forEach(key -> store(key, 1, "value"));
        store("aaa", 1, "before");
        store("zzz", 1, "behind");
        assertThat(texts(list(KeyRange.of("users/", ""), 1_000))).isEqualTo(keys);
        assertThat(texts(list(ALL.after("users/198"), 1_000))).containsExactly("users/199", "zzz");
        store("users/", 1, "the first key with the prefix");
        store("users/\u0000", 1, "the one right behind it");
        assertThat(texts(list(KeyRange.of("users/", ""), 3))).containsExactly("users/", "users/\u0000", "users/100");
    }

    @Test
    void aListingSaysWhatARowHoldsAndWhereItEnds() {
        store("a", 1, "x".repeat(KeyIndex.SMALL_BYTES + 1));
        store("b", 2, "small");
        delete("c", 3);
        store("d", 4, "");
        IndexPage listing = list(ALL, 3);
        rows = restart(1);
        assertThat(list(ALL, 3)).as("as it is on the disk").isEqualTo(listing);
        assertThat(listing.rows()).extracting(row -> summary(row).bytes())
                .containsExactly(KeyIndex.SMALL_BYTES + 1, 5, 0, 0);
        assertThat(listing.rows()).extracting(KeyEntry::mayHaveValue).containsExactly(true, true, false, true);
        assertThat(listing.until()).isEqualTo(KeyRange.justAfter(Key.of("d")));
        assertThat(list(ALL.from(KeyRange.justAfter(Key.of("d"))), 3)).isEqualTo(new IndexPage(List.of(), null));
    }

    @Test
    void theRestOfAFolderIsLeftOutAfterItsFirstValue() {
        delete("users/1/a", 1);
        IntStream.range(0, 500).forEach(i -> store("users/1/b" + i, 1, "value"));
        store("users/2", 1, "value");
        store("users/3/a", 1, "value");
        assertThat(texts(list(KeyRange.of("users/", "/"), 100))).containsExactly("users/1/a", "users/1/b0", "users/2",
                "users/3/a");
        assertThat(texts(list(KeyRange.of("users/", "/").after("users/1/"), 100))).containsExactly("users/2",
                "users/3/a");
    }

    @Test
    void aSmallValueThatReplacesAnotherCostsTheIndexNothing() {
        store("key", 1, "one");
        long before = disk.durableEdits();
        store("key", 2, "two");
        assertThat(disk.durableEdits() - before).as("the row and its digest").isEqualTo(2);
        assertThat(summary(list(ALL, 1).rows().getFirst()).header().accepted()).isEqualTo(ballot(2));
    }

    @Test
    void nothingIsListedBeforeItIsDurable() {
        store("key", 1, "one");
        rows.load(SlotSpace.DEFAULT.slotOf(Key.of("key").id()), Key.of("key"),
                row -> rows.store(row, record(2, "two"), () -> {}));
        AtomicReference<Optional<IndexPage>> listed = new AtomicReference<>(Optional.empty());
        rows.keyOrder().list(ALL, 10, KeyOrderTest::slot, listed::set);
        assertThat(listed.get()).isEmpty();
        disk.sync();
        assertThat(summary(listed.get().orElseThrow().rows().getFirst()).header().accepted()).isEqualTo(ballot(2));
    }

    @Test
    void aRowThatCannotBeReadIsNeitherPresentNorAbsent() {
        store("key", 1, "one");
        disk.corrupt('r');
        rows = restart(1 << 20);
        assertThat(list(ALL, 10).rows()).containsExactly(new KeyEntry(Key.of("key"), null));
        assertThat(reportedCorrupt).as("it will be mended").containsExactly(Key.of("key"));
        assertThat(list(ALL, 10).rows()).as("also when that is known")
                .containsExactly(new KeyEntry(Key.of("key"), null));
    }

    @Test
    void aCachedRowIsListedDespiteACorruptDisk() {
        store("key", 1, "one");
        disk.corrupt('r');
        assertThat(summary(list(ALL, 10).rows().getFirst()).header().accepted()).isEqualTo(ballot(1));
    }

    @Test
    void aListingOfManyKeysEndsWhereItsMessageIsFull() {
        IntStream.range(0, 3_500).forEach(i -> delete("a key with thirty characters %04d".formatted(i), 1));
        int bytes = list(ALL, 10).rows().stream()
                .mapToInt(row -> row.key().length() + RecordCodec.size(summary(row))).sum();
        assertThat(bytes).isBetween(RangeScan.MAX_BYTES, RangeScan.MAX_BYTES + 100);
    }

    @Test
    void listsEveryKeyButOnlyTheSmallBodiesThatFit() {
        store("a", 1, "x".repeat(KeyEntry.MAX_VALUE_BYTES + 1));
        delete("b", 1);
        IntStream.range(100, 300).forEach(i -> store("c" + i, 1, "x".repeat(KeyEntry.MAX_VALUE_BYTES)));
        AtomicReference<Optional<IndexPage>> listed = new AtomicReference<>();

        rows.keyOrder().list(ALL, 1_000, KeyOrderTest::slot, new KeyOrder.Bodies(_ -> true, 500_000), Long.MAX_VALUE,
                listed::set);

        List<KeyEntry> all = listed.get().orElseThrow().rows();
        assertThat(all).hasSize(202);
        assertThat(all.subList(0, 2)).allMatch(row -> row.body() == null);
        assertThat(all.stream().filter(row -> row.body() != null).count() * KeyEntry.MAX_VALUE_BYTES)
                .isBetween(450_000L, 500_000L);
        assertThat(list(ALL, 1_000).rows()).allMatch(row -> row.body() == null);
    }

    /** A long scan must not keep the node from doing other work. */
    @Test
    void aSearchAmongKeysThatAreNotWantedEndsAfterAWhileAndCanContinue() {
        List<Edit> index = IntStream.range(0, 10_000)
                .mapToObj(i -> new Edit(Layout.indexed("key-%04d".formatted(i).getBytes(UTF_8)), new byte[0])).toList();
        disk.write(index, () -> {});
        store("the last key", 1, "value");
        Function<Key, Optional<Slot>> wanted = key -> slot(key).filter(_ -> key.text().startsWith("the"));
        IndexPage first = list(ALL, 10, wanted);
        assertThat(first.rows()).isEmpty();
        IndexPage second = list(ALL.from(Objects.requireNonNull(first.until())), 10, wanted);
        assertThat(texts(second)).containsExactly("the last key");
        assertThat(second.until()).isNull();
    }

    /** The listing skipped the rest of the folder because of a value that no longer exists when its row is read. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "1048576, false", "1048576, true"})
    void aFolderWhoseFirstValueGoesMeanwhileIsNotLost(int cacheBytes, boolean isErased) {
        store("users/1/a", 1, "value");
        store("users/1/b", 1, "value");
        rows = restart(cacheBytes);
        KeyRange folders = KeyRange.of("users/", "/");
        AtomicReference<Optional<IndexPage>> listed = new AtomicReference<>(Optional.empty());
        disk.keepNextResponse();
        rows.keyOrder().list(folders, 10, KeyOrderTest::slot, listed::set);
        change("users/1/a", isErased);
        rows.load(slot(Key.of("other")).orElseThrow(), Key.of("other"), _ -> {});
        disk.reply();
        IndexPage first = listed.get().orElseThrow();
        assertThat(first.rows()).noneMatch(KeyEntry::mayHaveValue).hasSize(isErased ? 0 : 1);
        assertThat(texts(list(folders.from(Objects.requireNonNull(first.until())), 10))).containsExactly("users/1/b");
    }

    @Test
    void anErasedRowLeavesTheIndex() {
        store("key", 1, "one");
        rows.load(SlotSpace.DEFAULT.slotOf(Key.of("key").id()), Key.of("key"), rows::erase);
        disk.sync();
        assertThat(disk.count('k')).isZero();
        assertThat(list(ALL, 10).rows()).isEmpty();
    }

    @Test
    void rebuildsTheIndexAfterAnOlderReleaseRan() {
        store("stays", 1, "value");
        store("deleted", 1, "x".repeat(KeyIndex.SMALL_BYTES + 1));
        restartWithoutIndex();
        disk.write(List.of(new Edit(Layout.indexed("stays".getBytes(UTF_8)), null),
                new Edit(Layout.row(slot(Key.of("deleted")).orElseThrow(), Key.of("deleted")), null)), () -> {});
        rows = restart(1 << 20);
        assertThat(texts(list(ALL, 10))).containsExactly("stays");
    }

    @Test
    void keepsTheIndexAcrossARestart() {
        store("key", 1, "value");
        assertThat(start(1 << 20).keyOrder().built()).isEqualTo(1);
        disk.write(List.of(new Edit(Layout.indexMark(), Checksum.append(new byte[1]))), () -> {});
        assertThat(start(1 << 20).keyOrder().built()).as("behind a mark of another format").isLessThan(1);
    }

    @Test
    void indexesTheLatestStateOfARowThatChangesDuringTheBuild() {
        store("deleted", 1, "value");
        store("erased", 1, "value");
        restartWithoutIndex();
        rows = start(1 << 20);
        disk.keepNextResponse();
        disk.sync();
        change("deleted", false);
        change("erased", true);
        disk.reply();
        disk.sync();
        assertThat(rows.keyOrder().built()).isEqualTo(1);
        assertThat(disk.count('k')).isEqualTo(1);
        assertThat(list(ALL, 10).rows()).extracting(KeyEntry::mayHaveValue).containsExactly(false);
    }

    @Test
    void whileTheIndexIsBuiltNothingIsListedAndWhatChangesIsIndexed() {
        IntStream.range(0, 3_000).forEach(i -> store("key-" + i, 1, "value"));
        restartWithoutIndex();
        rows = start(1 << 20);
        assertThat(rows.keyOrder().built()).isLessThan(1);
        List<Optional<IndexPage>> listed = new ArrayList<>();
        rows.keyOrder().list(ALL, 10, KeyOrderTest::slot, listed::add);
        assertThat(listed).containsExactly(Optional.empty());
        store("another", 1, "value");
        delete("key-0", 2);
        List<Double> built = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            loop.fireTimers();
            disk.sync();
            built.add(rows.keyOrder().built());
        }
        assertThat(built).isSorted().anyMatch(part -> part > 0 && part < 1).endsWith(1.0);
        assertThat(list(ALL, 2).rows()).extracting(row -> row.key().text() + " " + row.mayHaveValue())
                .containsExactly("another true", "key-0 false", "key-1 true");
    }

    @Test
    void aBuildThatCannotReadContinuesLater() {
        store("key", 1, "value");
        restartWithoutIndex();
        rows = start(1 << 20);
        disk.unreadable(true);
        disk.sync();
        assertThat(rows.keyOrder().built()).isLessThan(1);
        disk.unreadable(false);
        loop.fireTimers();
        disk.sync();
        assertThat(texts(list(ALL, 10))).containsExactly("key");
    }

    @Test
    void anUnreadableIndexIsNotTreatedAsEmpty() {
        disk.unreadable(true);
        List<Optional<IndexPage>> listed = new ArrayList<>();
        rows.keyOrder().list(ALL, 10, KeyOrderTest::slot, listed::add);
        assertThat(listed).containsExactly(Optional.empty());
    }

    /** Simulates a restart of a release without the index: only the start count increases. */
    private void restartWithoutIndex() {
        new NodeMetadata(disk).load(problem -> assertThat(problem).isEmpty());
        disk.sync();
    }

    private IndexPage list(KeyRange range, int limit) {
        return list(range, limit, KeyOrderTest::slot);
    }

    private IndexPage list(KeyRange range, int limit, Function<Key, Optional<Slot>> wanted) {
        AtomicReference<Optional<IndexPage>> listed = new AtomicReference<>();
        rows.keyOrder().list(range, limit, wanted, listed::set);
        return listed.get().orElseThrow();
    }

    private static Summary summary(KeyEntry row) {
        return Objects.requireNonNull(row.summary());
    }

    private static Optional<Slot> slot(Key key) {
        return Optional.of(SlotSpace.DEFAULT.slotOf(key.id()));
    }

    private static List<String> texts(IndexPage listing) {
        return listing.rows().stream().map(row -> row.key().text()).toList();
    }

    private void store(String key, int counter, String value) {
        store(Key.of(key), record(counter, value));
    }

    private void change(String key, boolean isErased) {
        if (isErased) {
            rows.load(slot(Key.of(key)).orElseThrow(), Key.of(key), rows::erase);
            disk.sync();
        } else {
            delete(key, 2);
        }
    }

    private void delete(String key, int counter) {
        store(Key.of(key), tombstone(counter));
    }

    private void store(Key key, StoredRecord record) {
        rows.cover(record, () -> rows.load(slot(key).orElseThrow(), key, row -> rows.store(row, record, () -> {})));
        disk.sync();
        loop.run();
        disk.sync();
    }

    private Rows restart(long cacheBytes) {
        Rows started = start(cacheBytes);
        for (int i = 0; i < 5; i++) {
            disk.sync();
            loop.fireTimers();
        }
        return started;
    }

    private Rows start(long cacheBytes) {
        NodeMetadata metadata = new NodeMetadata(disk);
        metadata.load(problem -> assertThat(problem).isEmpty());
        disk.sync();
        Rows started = new Rows(disk, new PromiseCeiling(metadata, loop), cacheBytes, PlainRows.FORMAT,
                reportedCorrupt::add, _ -> {});
        started.start(problem -> assertThat(problem).isEmpty());
        started.keyOrder().start(loop, metadata.incarnation());
        return started;
    }
}
