package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.write.Samples;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Scanned;

/** Blind writes and scans of whole records (protocol.md T15). */
class BulkRowsTest extends RowsFixture {

    private static final StoredRecord SMALL = Samples.record(1, "small");
    private static final StoredRecord LARGE = Samples.record(2, "x".repeat(10_000));
    private static final Bounds PAGE = new Bounds(100, 25_000);

    private final List<Key> keys = keys(6).stream().sorted(Key.BY_ID).toList();
    private final List<Map.Entry<Key, StoredRecord>> records = keys.stream()
            .map(key -> Map.entry(key, keys.indexOf(key) % 2 == 0 ? SMALL : LARGE)).toList();

    @BeforeEach
    void allowSeparateValues() {
        format = new BodyTable.Format(BodyTable.INLINE_BYTES, () -> {});
        rows = restart(1 << 20);
    }

    @Test
    void aBlindWriteLeavesTheDiskAsSingleWritesDo() {
        storeSingly();
        List<String> expected = entries();
        assertThat(erase()).contains(keys.getLast());
        assertThat(rows.count(SLOT)).isZero();
        assertThat(rows.digest(SLOT)).isZero();
        assertThat(entries()).hasSize(expected.size() - 2 * keys.size() - keys.size() / 2);
        rows = restart(1 << 20);

        assertThat(rows.bulk().storeAbsent(SLOT, records)).isTrue();

        assertThat(entries()).isEqualTo(expected);
        assertThat(rows.usedBytes()).isZero();
    }

    @Test
    void aBlindWriteReplacesARowThatIsCachedAsAbsent() {
        row();
        assertThat(rows.bulk().storeAbsent(SLOT, List.of(Map.entry(KEY, SMALL)))).isTrue();
        assertThat(row().record()).contains(SMALL);
    }

    @Test
    void nothingIsStoredBlindlyWhileARowIsBeingLoaded() {
        disk.keepNextResponse();
        rows.load(SLOT, keys.getLast(), _ -> {});
        assertThat(rows.bulk().storeAbsent(SLOT, records)).isFalse();
        assertThat(rows.count(SLOT)).isZero();
    }

    @Test
    void aPageIsNotErasedIfItsSlotChangesDuringTheScan() {
        storeSingly();
        List<Optional<Key>> results = new ArrayList<>();
        disk.keepNextResponse();
        rows.bulk().erasePage(SLOT, null, () -> true, results::add);
        store(SLOT, keys.getFirst(), Samples.record(3, "newer"));

        disk.reply();

        assertThat(results).containsExactly(Optional.empty());
        assertThat(rows.count(SLOT)).isEqualTo(keys.size());
    }

    @Test
    void aScanReturnsWholeRecordsUpToItsSize() {
        storeSingly();
        assertThat(scan()).contains(new RecordScan.Page(records.subList(0, 5), true));
    }

    @Test
    void aScanWaitsUntilItsRowsAreDurable() {
        storeSingly();
        rows.load(SLOT, keys.getFirst(), row -> rows.store(row, LARGE, () -> {}));
        List<Optional<RecordScan.Page>> results = new ArrayList<>();
        rows.bulk().scan(SLOT, null, PAGE, results::add);
        assertThat(results).isEmpty();
        disk.sync();
        assertThat(results).hasSize(1);
    }

    @Test
    void aScanFailsAtACorruptValue() {
        storeSingly();
        disk.corrupt((char) Layout.BODIES);
        assertThat(scan()).isEmpty();
    }

    private void storeSingly() {
        records.forEach(each -> store(SLOT, each.getKey(), each.getValue()));
        rows = restart(1 << 20);
    }

    private Optional<RecordScan.Page> scan() {
        List<Optional<RecordScan.Page>> results = new ArrayList<>();
        rows.bulk().scan(SLOT, null, PAGE, results::add);
        disk.sync();
        return results.getFirst();
    }

    private Optional<Key> erase() {
        List<Optional<Key>> results = new ArrayList<>();
        rows.bulk().erasePage(SLOT, null, () -> true, results::add);
        disk.sync();
        return results.getFirst();
    }

    private List<String> entries() {
        List<Entry> all = new ArrayList<>();
        disk.scan(new byte[]{0}, new byte[]{-1}, Bounds.of(1_000),
                scanned -> all.addAll(((Scanned.Entries) scanned).entries()));
        return all.stream().filter(entry -> entry.key()[0] != 'n')
                .map(entry -> HexFormat.of().formatHex(entry.key()) + "="
                        + HexFormat.of().formatHex(entry.value()))
                .toList();
    }
}
