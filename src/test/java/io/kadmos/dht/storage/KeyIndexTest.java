package io.kadmos.dht.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.IdPrefix;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Scanned;
import io.kadmos.dht.runtime.FakeLoop;

/** Tests that the index always has exactly one entry for each row, except for idempotency records, which have none. */
class KeyIndexTest {

    private static final long CLOCK = HybridClock.at(FakeLoop.NOW);
    private static final int KEYS = 12;
    private static final int STEPS = 600;

    private final ManualDisk disk = new ManualDisk();
    private FakeLoop loop = new FakeLoop();
    private int counter;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void theIndexIsWhatAScanOfTheRowsFinds(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        Rows rows = start();
        for (int i = 0; i < STEPS; i++) {
            Key key = random.nextInt(20) == 0
                    ? Key.idempotencyRecord("write", new IdPrefix(1, 0))
                    : Key.of("key-" + random.nextInt(KEYS));
            switch (random.nextInt(14)) {
                case 0, 1, 2, 3 -> store(rows, key, record(random.nextInt(100), false));
                case 4, 5 -> store(rows, key, record(KeyIndex.SMALL_BYTES + random.nextInt(2), false));
                case 6, 7, 8 -> store(rows, key, record(0, true));
                case 9 -> rows.load(slot(key), key, rows::erase);
                case 10 -> eraseByActivation(rows, key);
                case 11 -> loop.fireTimers();
                case 12 -> disk.sync();
                default -> {
                    disk.sync();
                    if (random.nextInt(4) == 0) {
                        changeWithoutIndex(key);
                    }
                    rows = start();
                }
            }
        }
        for (int i = 0; i < 20; i++) {
            loop.fireTimers();
            disk.sync();
        }
        assertThat(rows.keyOrder().built()).isEqualTo(1);
        assertThat(indexed()).isEqualTo(expected());
    }

    /** Version 0.13.0 accepts only a marker of eight bytes, and would leave the summaries of small values stale. */
    @Test
    void usesTheIndexOfThePreviousVersionButMarksItAsOfAnother() {
        start();
        disk.sync();
        disk.write(List.of(new Edit(Layout.indexMark(), DurableRows.writeNumber(1))), () -> {});
        disk.sync();

        assertThat(start().keyOrder().built()).isEqualTo(1);
        assertThat(entries(new byte[][]{Layout.indexMark(), Layout.next(Layout.indexMark())})).singleElement()
                .satisfies(mark -> assertThat(mark.value()).hasSize(Long.BYTES + 1 + Checksum.BYTES));
    }

    /** Erases a row together with a change of the slot state, as the activation of a replica does. */
    private static void eraseByActivation(Rows rows, Key key) {
        rows.loadAll(slot(key), Set.of(key), loaded -> rows.replaceState(slot(key), state(), loaded, () -> {}));
    }

    private Map<String, String> indexed() {
        Map<String, String> indexed = new TreeMap<>();
        entries(Layout.index()).forEach(entry -> indexed.put(Layout.keyOfIndexed(entry.key()).text(),
                KeyIndex.summary(entry.value()).map(Summary::toString).orElse("see row")));
        return indexed;
    }

    private Map<String, String> expected() {
        Map<String, String> expected = new TreeMap<>();
        for (Entry row : entries(Layout.rows())) {
            StoredRecord record = DurableRows.read(row.value(), null).orElseThrow();
            boolean isSmall = !record.header().tombstone() && record.body().value().length() <= KeyIndex.SMALL_BYTES;
            boolean isCreation = record.header().history().newest().getFirst().created();
            if (!Layout.keyOfRow(row.key()).isInternal()) {
                expected.put(Layout.keyOfRow(row.key()).text(),
                        isSmall && !isCreation ? "see row" : Summary.of(record).toString());
            }
        }
        return expected;
    }

    private List<Entry> entries(byte[][] table) {
        List<Entry> entries = new ArrayList<>();
        disk.scan(table[0], table[1], Bounds.of(Integer.MAX_VALUE),
                scanned -> entries.addAll(((Scanned.Entries) scanned).entries()));
        return entries;
    }

    /** Simulates a release without the index that starts, and then removes or writes a row. */
    private void changeWithoutIndex(Key key) {
        new NodeMetadata(disk).load(problem -> assertThat(problem).isEmpty());
        byte[] row = counter % 2 == 0 ? null : RowFormat.write(record(1, false));
        disk.write(List.of(new Edit(Layout.row(slot(key), key), row)), () -> {});
        disk.sync();
    }

    private Rows start() {
        loop = new FakeLoop();
        NodeMetadata metadata = new NodeMetadata(disk);
        metadata.load(problem -> assertThat(problem).isEmpty());
        disk.sync();
        Rows started = PlainRows.of(disk, new PromiseCeiling(metadata, loop), 4_000, event -> {});
        started.start(problem -> assertThat(problem).isEmpty());
        started.keyOrder().start(loop, metadata.incarnation());
        return started;
    }

    private static void store(Rows rows, Key key, StoredRecord record) {
        rows.cover(record, () -> rows.load(slot(key), key, row -> rows.store(row, record, () -> {})));
    }

    private StoredRecord record(int bytes, boolean tombstone) {
        counter++;
        Ballot ballot = new Ballot(1, CLOCK + counter, 42);
        Body body = tombstone ? Body.NONE : new Body("text/plain", Bytes.wrap("x".repeat(bytes).getBytes(UTF_8)));
        AppliedOp write = new AppliedOp(OpId.once(counter), new Version(CLOCK + counter, 42), counter % 3 == 0, 1);
        return new StoredRecord(
                new RecordHeader(ballot, new Version(CLOCK + counter, 42), tombstone, RecordHeader.NEVER,
                        WriteHistory.beginningIn(1).push(write)),
                body);
    }

    private static SlotState state() {
        Member self = new Member(Id.ofNode("cluster", "node"), new DiskId(1, 2));
        return SlotState.first(new Configuration(1, List.of(self)), self);
    }

    private static Slot slot(Key key) {
        return SlotSpace.DEFAULT.slotOf(key.id());
    }
}
