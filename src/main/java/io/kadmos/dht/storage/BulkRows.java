package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Scanned;

/**
 * Reads, stores and erases the rows of a slot page by page, without loading them into the cache (protocol.md T15).
 *
 * <p>
 * A change of a row must know its previous content, which it subtracts from the slot's digest and removes from the
 * indexes. A <em>blind write</em> takes that content from elsewhere: the row is known to be absent, or a scan has just
 * read it. Only an inactive replica may write blindly, because a row that is loaded later counts as durable. Event loop
 * only.
 */
public final class BulkRows {

    private static final Bounds ERASED_PAGE = new Bounds(512, Rows.LISTED_BYTES);

    private final Disk disk;
    private final Rows rows;
    private final RowLoader loader;

    BulkRows(Disk disk, Rows rows, RowLoader loader) {
        this.disk = disk;
        this.rows = rows;
        this.loader = loader;
    }

    /** Reads the whole records of an active replica after a key. The result is empty if any is unreadable. */
    public void scan(Slot slot, @Nullable Key after, Bounds bounds, Consumer<Optional<RecordScan.Page>> done) {
        new RecordScan(disk, loader, done).start(slot, after, bounds);
    }

    /**
     * Stores the records of keys that have no row, in one batch. The promise ceiling must cover them.
     *
     * @return false, and stores nothing, if one of the rows is being loaded or counts as corrupt
     */
    public boolean storeAbsent(Slot slot, List<Map.Entry<Key, StoredRecord>> records) {
        if (!records.stream().allMatch(each -> mayBypass(each.getKey()))) {
            return false;
        }
        Batch batch = new Batch(slot);
        for (Map.Entry<Key, StoredRecord> each : records) {
            batch.replace(new Row(slot, each.getKey(), null, Ballot.absentIn(0), 0), each.getValue());
            if (rows.changes().isRecent(each.getValue())) { // protocol.md R22
                batch.whenDurable.add(rows.changes().storing(each.getKey(), each.getValue(), () -> {}));
            }
        }
        batch.write();
        return true;
    }

    /**
     * Erases the next rows after a key in one batch, if the condition still holds after they were read.
     *
     * @param done receives the last key once the batch is durable. It is empty, and nothing is erased, if no row is
     *     left, a row is corrupt or being loaded, or the slot has changed during the scan
     */
    public void erasePage(Slot slot, @Nullable Key after, BooleanSupplier isUseless, Consumer<Optional<Key>> done) {
        long fingerprint = rows.fingerprint(slot);
        disk.scan(RowScans.from(slot, after), Layout.endOfRows(slot), ERASED_PAGE, scanned -> {
            List<Row> found = scanned instanceof Scanned.Entries(var entries, _)
                    ? entries.stream().map(entry -> asRow(slot, entry)).toList()
                    : List.of();
            if (found.isEmpty() || !isUnchanged(slot, fingerprint) || !isUseless.getAsBoolean()
                    || found.stream().anyMatch(row -> row.isCorrupt() || !mayBypass(row.key()))) {
                done.accept(Optional.empty());
                return;
            }
            Batch batch = new Batch(slot);
            found.forEach(row -> batch.replace(row, null));
            batch.whenDurable.add(() -> done.accept(Optional.of(found.getLast().key())));
            batch.write();
        });
    }

    boolean isUnchanged(Slot slot, long fingerprint) {
        return rows.fingerprint(slot) == fingerprint;
    }

    /** Whether a blind write leaves no stale read behind, and replaces nothing that needs a recount. */
    private boolean mayBypass(Key key) {
        Row cached = loader.cached(key);
        return !loader.isLoading(key) && !rows.bodies().isCorrupt(key) && (cached == null || !cached.isCorrupt());
    }

    /** A row as a scan has read it, without its separate value. */
    private static Row asRow(Slot slot, Disk.Entry entry) {
        Key key = Layout.keyOfRow(entry.key());
        return switch (RowFormat.read(entry.value()).orElse(null)) {
            case null -> Row.corrupt(slot, key, 0);
            case StoredRow.Inline(var record) -> new Row(slot, key, record, record.accepted(), 0);
            case StoredRow.Separate separate -> {
                Row row = new Row(slot, key, separate.withoutValue(), separate.header().accepted(), 0);
                row.lacksValueOf(separate);
                yield row;
            }
        };
    }

    /** The changes of some rows of one slot. */
    private final class Batch {

        private final Slot slot;
        private final List<Edit> edits = new ArrayList<>();
        private final List<Runnable> whenDurable = new ArrayList<>();

        Batch(Slot slot) {
            this.slot = slot;
        }

        /** Replaces a row, and its copy in the cache. Even a request that was rejected may have loaded one. */
        void replace(Row known, @Nullable StoredRecord record) {
            Row cached = loader.cached(known.key());
            if (cached == null) {
                rows.edit(known, record, edits);
            } else {
                whenDurable.add(rows.replace(cached, record, edits)::durable);
            }
        }

        /** Submits the batch, with only the last of the slot's digests that its rows have added. */
        void write() {
            byte[] digestKey = Layout.digest(slot);
            Edit digest = edits.reversed().stream().filter(edit -> Arrays.equals(edit.key(), digestKey)).findFirst()
                    .orElseThrow();
            edits.removeIf(edit -> Arrays.equals(edit.key(), digestKey));
            edits.add(digest);
            disk.write(edits, () -> whenDurable.forEach(Runnable::run));
            loader.trim();
        }
    }
}
