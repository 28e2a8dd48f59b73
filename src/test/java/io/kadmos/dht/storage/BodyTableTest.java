package io.kadmos.dht.storage;

import static io.kadmos.dht.storage.SampleRows.record;
import static io.kadmos.dht.storage.SampleRows.tombstone;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.runtime.Disk.Edit;

/** Tests the values that are stored apart from their rows. */
final class BodyTableTest extends RowsFixture {

    private static final int INLINE_BYTES = 16;
    private static final long CACHE_BYTES = 1 << 20;
    private static final byte[] BODY_KEY = Layout.body(Layout.row(SLOT, KEY));
    private static final UploadId UPLOAD = new UploadId(new Version(1, 2), 3);

    @BeforeEach
    void startWithLargeValues() {
        format = new BodyTable.Format(INLINE_BYTES, () -> {});
        rows = restart(CACHE_BYTES);
    }

    @Test
    void onlyAValueAboveTheThresholdIsStoredApart() {
        store(sized(1, INLINE_BYTES));
        assertThat(disk.count('b')).isZero();

        store(sized(2, INLINE_BYTES + 1));
        assertThat(disk.count('b')).isOne();
        startWithLargeValues();
        assertThat(row().record()).contains(sized(2, INLINE_BYTES + 1));
    }

    @Test
    void aRowOfTheFirstFormatStaysReadable() {
        format = PlainRows.FORMAT;
        rows = restart(CACHE_BYTES);
        store(sized(1, 10_000));
        assertThat(disk.count('b')).isZero();

        startWithLargeValues();
        assertThat(row().record()).contains(sized(1, 10_000));
    }

    @Test
    void aManifestStaysInItsRow() {
        store(new StoredRecord(sized(1, 0).header(), new Manifest(UPLOAD, 5 << 20, 1 << 20, "a/b", "").body()));
        assertThat(disk.count('b')).isZero();
    }

    @Test
    void aSmallValueATombstoneAndAnErasureEachRemoveTheValue() {
        List<Runnable> removals = List.of(() -> store(sized(2, 1)), () -> store(tombstone(4)), () -> rows.erase(row()));
        for (int i = 0; i < removals.size(); i++) {
            store(sized(2 * i + 1, 100));
            startWithLargeValues();
            removals.get(i).run();
            assertThat(disk.count('b')).isZero();
        }
    }

    @Test
    void listingAndErasingDoNotReadTheValue() {
        store(sized(1, 100));
        disk.corrupt('b');
        startWithLargeValues();

        assertThat(list().items()).containsExactly(new RowPage.Item(KEY, sized(1, 100).header()));
        rows.eraseIf(SLOT, KEY, () -> true, () -> {});

        assertThat(events).as("reports of corruption").isEmpty();
        assertThat(disk.count('r') + disk.count('b')).isZero();
        assertThat(rows.digest(SLOT)).isZero();
    }

    @Test
    void aRowThatIsNeededAgainIsNotErasedAndKeepsItsValue() {
        store(sized(1, 100));
        startWithLargeValues();
        rows.eraseIf(SLOT, KEY, () -> false, () -> {});
        assertThat(row().record()).contains(sized(1, 100));
    }

    @Test
    void aMissingValueMakesTheRowCorruptUntilItIsReplaced() {
        store(sized(1, 100));
        disk.write(List.of(new Edit(BODY_KEY, null)), () -> {});
        startWithLargeValues();

        assertThat(row().isCorrupt()).isTrue();
        assertThat(list()).isEqualTo(new RowPage(List.of(), List.of(KEY), false));

        store(sized(2, 100));
        assertThat(list().corrupt()).isEmpty();
        assertThat(rows.digest(SLOT)).isEqualTo(digestOf(sized(2, 100)));
    }

    @Test
    void aCorruptValueMakesTheRowCorruptAndIsRemovedWithIt() {
        store(sized(1, 100));
        disk.corrupt('b');
        startWithLargeValues();

        assertThat(row().isCorrupt()).isTrue();
        store(tombstone(2));
        assertThat(disk.count('b')).isZero();
    }

    @Test
    void theSummaryOfARowDescribesItsSeparateValue() {
        assertThat(RowFormat.read(RowFormat.writeWithoutValue(sized(1, 100))).map(StoredRow::summary))
                .contains(Summary.of(sized(1, 100)));
    }

    @Test
    void chunksDoNotEvictOtherRows() {
        store(sized(1, 100));
        for (int i = 0; i < 4; i++) {
            Key chunk = UPLOAD.chunkKey(i);
            store(chunk, sized(1, Body.MAX_VALUE_BYTES));
        }
        assertThat(rows.cached(KEY)).isNotNull();
        assertThat(rows.usedBytes()).isLessThan(2L * Body.MAX_VALUE_BYTES);
    }

    private static StoredRecord sized(int hlc, int bytes) {
        return new StoredRecord(record(hlc, "").header(), new Body("a/b", "gzip", Bytes.wrap(new byte[bytes])));
    }

    private RowPage list() {
        AtomicReference<RowPage> listing = new AtomicReference<>();
        rows.list(SLOT, null, 10, found -> listing.set(found.orElseThrow()));
        return listing.get();
    }
}
