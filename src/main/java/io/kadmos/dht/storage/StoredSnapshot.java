package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SnapshotRow;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.runtime.Disk.Scanned;

/**
 * Reads rows from a snapshot of the disk, past the row cache (protocol.md K3). It repairs nothing, because the current
 * rows may be intact. Event loop only.
 */
public final class StoredSnapshot {

    /** The most rows in a page. */
    public static final int MAX_ROWS = 1_024;

    /** An export has 16 pages in flight, and a node serves four exports. */
    private static final Bounds PAGE = new Bounds(MAX_ROWS, 128 << 10);
    private static final WriteHistory UNREPORTED = WriteHistory.beginningIn(0);

    private final Disk.Snapshot snapshot;
    private final BodyTable bodies;

    /** Reads this snapshot of the disk of these rows. */
    public StoredSnapshot(Disk.Snapshot snapshot, Rows rows) {
        this.snapshot = snapshot;
        this.bodies = rows.bodies();
    }

    /**
     * Rows in row order.
     *
     * @param last the key after which the slot has more rows; otherwise null
     */
    public record Page(List<SnapshotRow> rows, @Nullable Key last) {}

    /**
     * What the snapshot has for a key.
     *
     * @param header null if the key has no row
     * @param body null if the key has no row, or its value was not wanted
     */
    public record Copy(@Nullable RecordHeader header, @Nullable Body body) {}

    /** Lists the matching rows among the next ones of a slot. The result is empty if the range is unreadable. */
    public void list(Slot slot, @Nullable Key after, Predicate<Key> matches, Consumer<Optional<Page>> done) {
        byte[] from = after == null ? Layout.firstRow(slot) : Layout.next(Layout.row(slot, after));
        snapshot.scan(from, Layout.endOfRows(slot), PAGE, scanned -> done.accept(
                scanned instanceof Scanned.Entries found ? Optional.of(page(found, matches)) : Optional.empty()));
    }

    private Page page(Scanned.Entries found, Predicate<Key> matches) {
        List<SnapshotRow> rows = new ArrayList<>();
        Key key = null;
        for (Disk.Entry entry : found.entries()) {
            key = Layout.keyOfRow(entry.key());
            if (matches.test(key)) {
                rows.add(row(key, RowFormat.read(entry.value()).orElse(null)));
            }
        }
        return new Page(rows, found.more() ? key : null);
    }

    private SnapshotRow row(Key key, @Nullable StoredRow stored) {
        return switch (stored) {
            case null -> SnapshotRow.corrupt(key);
            case StoredRow.Separate _ when bodies.isCorrupt(key) -> SnapshotRow.corrupt(key);
            case StoredRow.Inline(var record) when record.body().value().length() <= BodyTable.INLINE_BYTES ->
                new SnapshotRow(key, record.accepted(),
                        new StoredRecord(record.header().with(UNREPORTED), record.body()));
            case StoredRow.Inline _, StoredRow.Separate _ -> new SnapshotRow(key, stored.header().accepted(), null);
        };
    }

    /** Reads a row, and its value if that has a wanted length. The result is empty if either is corrupt. */
    public void read(Slot slot, Key key, IntPredicate isWanted, Consumer<Optional<Copy>> done) {
        byte[] rowKey = Layout.row(slot, key);
        snapshot.get(rowKey, reading -> {
            switch (reading) {
                case Reading.Absent() -> done.accept(Optional.of(new Copy(null, null)));
                case Reading.Unreadable _ -> done.accept(Optional.empty());
                case Reading.Found(var bytes) -> found(rowKey, RowFormat.read(bytes).orElse(null), isWanted, done);
            }
        });
    }

    private void found(byte[] rowKey, @Nullable StoredRow stored, IntPredicate isWanted,
            Consumer<Optional<Copy>> done) {
        switch (stored) {
            case null -> done.accept(Optional.empty());
            case StoredRow.Inline(var record) -> done.accept(Optional.of(
                    new Copy(record.header(), isWanted.test(record.body().value().length()) ? record.body() : null)));
            case StoredRow.Separate separate when isWanted.test(separate.valueBytes()) ->
                snapshot.get(Layout.body(rowKey),
                        value -> done.accept(Optional.ofNullable(BodyTable.content(separate, value).record())
                                .map(record -> new Copy(record.header(), record.body()))));
            case StoredRow.Separate separate -> done.accept(Optional.of(new Copy(separate.header(), null)));
        }
    }

    /** Frees the snapshot. */
    public void close() {
        snapshot.close();
    }
}
