package io.kadmos.dht.storage;

import static io.kadmos.dht.storage.SampleRows.ballot;
import static io.kadmos.dht.storage.SampleRows.record;
import static io.kadmos.dht.storage.SampleRows.tombstone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.storage.SlotStates.Loaded;

class RowsTest {

    private static final Key KEY = Key.of("a key");
    private static final Slot SLOT = SlotSpace.DEFAULT.slotOf(KEY.id());
    private static final long CLOCK = HybridClock.at(ManualLoop.NOW);
    private static final Member SELF = new Member(KEY.id(), new DiskId(1, 2));
    private static final SlotState STATE = SlotState.first(new Configuration(1, List.of(SELF)), SELF);

    private final ManualDisk disk = new ManualDisk();
    private final ManualLoop loop = new ManualLoop();
    private final List<NodeEvent> events = new ArrayList<>();
    private Rows rows = restart(1 << 20);

    @Test
    void anAbsentRowHoldsNothingAndPromisesNothing() {
        assertThat(row().record()).isEmpty();
        assertThat(row().promised(1)).isEqualTo(Ballot.absentIn(1));
    }

    @Test
    void aStoredRecordIsReadBackAfterARestart() {
        store(record(1, "value"));
        rows = restart(1 << 20);
        assertThat(row().record()).contains(record(1, "value"));
        assertThat(row().promised(1)).isGreaterThanOrEqualTo(ballot(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void aRecordIsVisibleAtOnceButItsDurabilityIsToldLater(int cacheBytes) {
        store(record(1, "earlier"));
        rows = restart(cacheBytes);
        List<String> told = new ArrayList<>();
        rows.load(SLOT, KEY, row -> rows.store(row, record(2, "value"), () -> told.add("stored")));
        row().whenDurable(() -> told.add("revealed"));
        assertThat(row().record()).contains(record(2, "value"));
        assertThat(told).isEmpty();
        disk.sync();
        assertThat(told).containsExactly("stored", "revealed");
    }

    @Test
    void aListingHoldsNoMoreThanTwoLargeRecords() {
        keys(3).forEach(key -> store(SLOT, key, record(1, "x".repeat(Rows.LISTED_BYTES / 2))));
        List<Listing> pages = new ArrayList<>();
        rows.list(SLOT, null, 100, page -> pages.add(page.orElseThrow()));
        rows.list(SLOT, pages.getFirst().last(), 100, page -> pages.add(page.orElseThrow()));
        assertThat(pages).extracting(page -> page.items().size()).containsExactly(2, 1);
        assertThat(pages).extracting(Listing::more).containsExactly(true, false);
    }

    @Test
    void nothingIsStoredAboveTheCeiling() {
        assertThatThrownBy(() -> rows.store(row(), record(1, "value"), () -> {})).hasMessageContaining("ceiling");
        store(record(1, "value"));
        int most = (int) (ceiling().durable() - CLOCK);
        rows.store(row(), record(most, "value"), () -> {});
        assertThatThrownBy(() -> rows.store(row(), record(most + 1, "value"), () -> {}))
                .hasMessageContaining("ceiling");
        disk.damage('r');
        rows = restart(1 << 20);
        assertThat(row().isDamaged()).isTrue();
        assertThat(row().promised(1)).as("what it accepted, it still counts as promised")
                .isGreaterThanOrEqualTo(ballot(most));
    }

    @Test
    void aPromiseThatLeftTheMemoryWithItsRowStillHolds() {
        rows = restart(1);
        rows.load(SLOT, KEY, row -> row.promise(ballot(7)));
        assertThat(rows.usedBytes()).isZero();
        assertThat(row().promised(1)).as("and admits the write to which the promise was given").isEqualTo(ballot(7));
    }

    @Test
    void aPromiseOfADamagedRowOutlivesItsTimeInMemoryToo() {
        store(record(1, "value"));
        disk.damage('r');
        rows = restart(1);
        Ballot above = ballot((int) HybridClock.span(PromiseCeiling.LEAD.multipliedBy(2)));
        rows.load(SLOT, KEY, row -> row.promiseAtLeast(above));
        assertThat(row().promised(1)).isEqualTo(above);
    }

    @Test
    void whenTooManyPromisesHaveLeftTheMemoryTheOldestBindsEveryRow() {
        rows = restart(1);
        IntStream.rangeClosed(1, DepartedRows.MAX_ROWS).forEach(this::promise);
        for (int i = 0; i < 2; i++) {
            assertThat(row().promised(1)).as("nothing is forgotten yet").isEqualTo(Ballot.absentIn(1));
        }
        for (int forgotten = 1; forgotten <= 2; forgotten++) {
            promise(DepartedRows.MAX_ROWS + forgotten);
            assertThat(row().promised(1)).isEqualTo(Ballot.ceiling(1, ballot(forgotten).hlc()));
            assertThat(row().promised(1)).isEqualTo(Ballot.ceiling(1, ballot(forgotten).hlc()));
        }
    }

    @Test
    void aPromiseOutlivesReadsThatFailForAWhile() {
        store(record(1, "value"));
        Ballot above = ballot((int) HybridClock.span(PromiseCeiling.LEAD.multipliedBy(2)));
        PromiseCeiling ceiling = ceiling();
        rows = new Rows(disk, ceiling, 1, events::add);
        ceiling.cover(above.hlc(), () -> rows.load(SLOT, KEY, row -> row.promise(above)));
        disk.sync();
        loop.run();
        assertThat(row().promised(1)).isEqualTo(above);
        disk.unreadable(true);
        rows.load(SLOT, KEY, row -> assertThat(row.isDamaged()).isTrue());
        disk.unreadable(false);
        for (int i = 0; i < 3; i++) {
            assertThat(row().record()).contains(record(1, "value"));
            assertThat(row().promised(1)).isGreaterThanOrEqualTo(above);
        }
    }

    @Test
    void aReadThatFailedIsTriedAgainThoughTheMemoryHasRoom() {
        rows = restart(1 << 20);
        disk.unreadable(true);
        assertThat(row().isDamaged()).isTrue();
        disk.unreadable(false);
        assertThat(row().isDamaged()).isFalse();
    }

    @Test
    void afterARestartEverythingCountsAsPromisedUpToTheCeilingInEveryEpoch() {
        PromiseCeiling ceiling = ceiling();
        ceiling.cover(CLOCK, () -> {});
        disk.sync();
        rows = restart(1 << 20);
        assertThat(row().promised(1)).isEqualTo(Ballot.ceiling(1, ceiling.durable()));
        assertThat(row().promised(2)).isEqualTo(Ballot.ceiling(2, ceiling.durable()));
    }

    @Test
    void aDamagedRecordIsReportedAndIsNeitherPresentNorAbsent() {
        store(record(1, "value"));
        disk.damage('r');
        rows = restart(1 << 20);
        List<Key> damaged = new ArrayList<>();
        rows.onDamage(damaged::add);
        Row row = row();
        assertThat(row.isDamaged()).isTrue();
        assertThatThrownBy(row::record).isInstanceOf(IllegalStateException.class);
        assertThat(damaged).containsExactly(KEY);
        assertThat(events).contains(new NodeEvent.RecordDamaged(SLOT.index()));
    }

    @Test
    void aDamagedRowIsMendedByTheNextRecordAndItsSlotCountedAfresh() {
        store(record(1, "value"));
        long expected = digestOf(record(2, "mended"));
        disk.damage('r');
        rows = restart(1 << 20);
        row();
        store(record(2, "mended"));
        assertThat(row().isDamaged()).isFalse();
        assertThat(rows.digest(SLOT)).isEqualTo(expected);
        assertThat(restart(1).digest(SLOT)).isEqualTo(expected);
    }

    @Test
    void aSlotIsCountedAfreshHoweverManyRowsItHasAndWhateverChangesMeanwhile() {
        List<Key> keys = keys(600).stream().sorted(Key.BY_ID).toList();
        keys.subList(1, 600).forEach(key -> store(SLOT, key, record(1, "value")));
        store(record(1, "value"));
        long expected = rows.digest(SLOT);
        Key erased = keys.getFirst();
        store(SLOT, erased, record(1, "value"));
        disk.write(List.of(new Disk.Edit(Layout.row(SLOT, KEY), new byte[1])), () -> {});
        rows = restart(1 << 20);
        assertThat(row().isDamaged()).isTrue();
        rows.load(SLOT, erased, row -> assertThat(row.record()).isPresent());
        disk.keepNextAnswer();
        rows.store(row(), record(1, "value"), () -> {});
        rows.load(SLOT, erased, rows::erase);
        disk.answer();
        assertThat(rows.digest(SLOT)).isEqualTo(expected);
        assertThat(rows.values()).isEqualTo(600);
    }

    @Test
    void aRowOfAnotherFormatCountsAsDamaged() {
        byte[] row = RowFormat.write(record(1, "value"));
        byte[] longer = Arrays.copyOf(row, row.length + 1);
        row[0]++;
        for (byte[] another : List.of(row, longer)) {
            Checksum.seal(another);
            disk.write(List.of(new Disk.Edit(Layout.row(SLOT, KEY), another)), () -> {});
            rows = restart(1 << 20);
            assertThat(row().isDamaged()).isTrue();
        }
    }

    @Test
    void allWhoAskForARowWhileItIsReadGetTheSameOne() {
        disk.keepNextAnswer();
        List<Row> loaded = new ArrayList<>();
        rows.load(SLOT, KEY, loaded::add);
        rows.load(SLOT, KEY, loaded::add);
        disk.answer();
        assertThat(loaded).containsExactly(row(), row());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void theStateOfASlotIsReplacedTogetherWithTheRowsThatAreErased(int cacheBytes) {
        store(record(1, "stays"));
        keys(3).forEach(key -> store(SLOT, key, record(1, "value")));
        rows = restart(cacheBytes);
        List<String> told = new ArrayList<>();
        rows.replaceState(SLOT, STATE, Set.copyOf(keys(3)), () -> told.add("replaced"));
        keys(3).forEach(key -> rows.load(SLOT, key, row -> row.whenDurable(() -> told.add("erased"))));
        assertThat(told).isEmpty();
        disk.sync();
        assertThat(told).containsExactly("erased", "erased", "erased", "replaced");
        assertThat(rows.digest(SLOT)).isEqualTo(digestOf(record(1, "stays")));
        assertThat(disk.count('r')).isEqualTo(1);
        List<Loaded> states = new ArrayList<>();
        new SlotStates(disk).load(states::add);
        assertThat(states).containsExactly(new Loaded.Intact(Map.of(SLOT, STATE)));
        assertThat(row().record()).contains(record(1, "stays"));
        assertThat(rows.usedBytes()).isBetween(0L, (long) cacheBytes);
    }

    @Test
    void aDamagedRowThatIsErasedDoesNotCountAnyMore() {
        Key other = Key.of("another key");
        store(SLOT, other, record(1, "value"));
        disk.damage('r');
        store(record(1, "value"));
        rows = restart(1 << 20);
        rows.replaceState(SLOT, STATE, Set.of(other), () -> {});
        assertThat(rows.digest(SLOT)).isEqualTo(digestOf(record(1, "value")));
    }

    @Test
    void digestsDependOnTheRecordsAndNotOnTheirHistory() {
        store(record(1, "first"));
        store(record(2, "second"));
        assertThat(rows.digest(SLOT)).isEqualTo(digestOf(record(2, "second")));
        rows = restart(1 << 20);
        assertThat(rows.digest(SLOT)).isEqualTo(digestOf(record(2, "second")));
    }

    @Test
    void theTombstonesOfASlotAreCounted() {
        store(record(1, "value"));
        assertThat(rows.tombstones(SLOT)).isZero();
        store(tombstone(2));
        assertThat(rows.tombstones(SLOT)).isEqualTo(1);
        rows = restart(1 << 20);
        assertThat(rows.tombstones(SLOT)).isEqualTo(1);
        rows.erase(row());
        assertThat(rows.tombstones(SLOT)).isZero();
    }

    @Test
    void aTombstoneThatMendsADamagedRowIsCountedOnce() {
        store(tombstone(1));
        disk.damage('r');
        rows = restart(1 << 20);
        row();
        store(tombstone(2));
        assertThat(rows.tombstones(SLOT)).isEqualTo(1);
    }

    @Test
    void digestsOfAnotherFormatAreARefusalToStart() {
        disk.write(List.of(new Disk.Edit(Layout.digest(SLOT), new byte[Long.BYTES])), () -> {});
        disk.sync();
        List<Optional<StorageException>> problems = new ArrayList<>();
        new Rows(disk, ceiling(), 1 << 20, events::add).start(problems::add);
        assertThat(problems).singleElement().satisfies(problem -> assertThat(problem).isPresent());
    }

    @Test
    void anOverwrittenExpiryIsForgotten() {
        store(record(1, "short-lived", 1_000));
        store(record(2, "for ever"));
        assertThat(disk.count('e')).isZero();
        List<Expiries.Expiry> expired = new ArrayList<>();
        rows.expiries().list(null, 2_000, 10, expired::addAll);
        assertThat(expired).isEmpty();
    }

    @Test
    void endedValuesAreFoundInTheOrderOfTheirEnds() {
        store(Key.of("late"), record(1, "late", 2_000));
        store(Key.of("early"), record(1, "early", 1_000));
        store(Key.of("future"), record(1, "future", 9_000));
        rows = restart(1 << 20);
        List<Expiries.Expiry> expired = new ArrayList<>();
        rows.expiries().list(null, 2_000, 10, expired::addAll);
        assertThat(expired).extracting(found -> found.key().text()).containsExactly("early", "late");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 0xffff})
    void recordsOfASlotAreListedInPagesWithoutGaps(int index) {
        Slot slot = new Slot(index);
        store(slot, KEY, record(1, "value"));
        AtomicReference<Optional<Listing>> listing = new AtomicReference<>();
        rows.list(slot, null, 1, listing::set);
        assertThat(listing.get().orElseThrow().items()).containsExactly(new Listing.Item(KEY, record(1, "value")));
        assertThat(listing.get().orElseThrow().more()).as("nothing follows").isFalse();
        rows.list(slot, KEY, 1, listing::set);
        assertThat(listing.get()).contains(Listing.NOTHING);
    }

    @Test
    void memoryStaysWithinItsBoundOnceEverythingIsDurable() {
        rows = restart(10_000);
        for (int i = 0; i < 100; i++) {
            store(Key.of("key " + i), record(1, "x".repeat(1_000)));
        }
        assertThat(rows.usedBytes()).isLessThanOrEqualTo(10_000);
        store(Key.of("key 99"), record(2, "x".repeat(8_000)));
        assertThat(rows.usedBytes()).as("others make room").isBetween(8_000L, 10_000L);
    }

    private static List<Key> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> Key.of("key " + i)).toList();
    }

    private void promise(int counter) {
        rows.load(SLOT, Key.of("key " + counter), row -> row.promise(ballot(counter)));
    }

    private Row row() {
        AtomicReference<Row> loaded = new AtomicReference<>();
        rows.load(SLOT, KEY, loaded::set);
        return loaded.get();
    }

    private void store(StoredRecord record) {
        store(KEY, record);
    }

    private void store(Key key, StoredRecord record) {
        store(SlotSpace.DEFAULT.slotOf(key.id()), key, record);
    }

    private void store(Slot slot, Key key, StoredRecord record) {
        rows.cover(record, () -> rows.load(slot, key, row -> rows.store(row, record, () -> {})));
        disk.sync();
        loop.run();
        disk.sync();
    }

    private Rows restart(long cacheBytes) {
        Rows started = new Rows(disk, ceiling(), cacheBytes, events::add);
        started.start(problem -> assertThat(problem).isEmpty());
        return started;
    }

    private PromiseCeiling ceiling() {
        NodeFacts facts = new NodeFacts(disk);
        facts.load(problem -> assertThat(problem).isEmpty());
        return new PromiseCeiling(facts, loop);
    }

    private static long digestOf(StoredRecord record) {
        return SlotDigests.hash(KEY, record);
    }
}
