package io.kadmos.dht.storage;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Scanned;

/**
 * An index of this node's values by expiry time. It is updated in the same batch as the row, and the row is
 * authoritative. Times are milliseconds since 1970. Event loop only.
 */
public final class Expiries {

    private final Disk disk;
    private final Rows rows;
    /** No entry is earlier. A scan from the start of the table would step over RocksDB's marker of each deleted one. */
    private long earliestMillis;
    /** The earliest entry that the running scans may have missed. */
    private long earliestAdded;
    private int scans;

    Expiries(Disk disk, Rows rows) {
        this.disk = disk;
        this.rows = rows;
    }

    /** An index entry: when the value of a key expires. */
    public record Expiry(Slot slot, Key key, long atMillis) {

        private static Expiry of(byte[] entry) {
            return new Expiry(Layout.slotOfExpiry(entry), Layout.keyOfExpiry(entry), Layout.timeOfExpiry(entry));
        }

        private byte[] entry() {
            return Layout.expiry(atMillis, slot, key);
        }
    }

    /**
     * Lists up to {@code limit} entries up to a time, oldest first; none if the disk cannot be read.
     *
     * @param after the entry after which the list starts; null to start at the beginning
     */
    public void list(@Nullable Expiry after, long untilMillis, int limit, Consumer<List<Expiry>> listed) {
        long startMillis = Math.min(earliestMillis, untilMillis);
        byte[] from = after == null ? Layout.expiriesAfter(startMillis - 1) : Layout.next(after.entry());
        earliestAdded = scans++ == 0 ? Long.MAX_VALUE : earliestAdded;
        disk.scan(from, Layout.expiriesAfter(untilMillis), Bounds.of(limit), scanned -> {
            scans--;
            if (!(scanned instanceof Scanned.Entries(var entries, _))) {
                listed.accept(List.of());
                return;
            }
            List<Expiry> found = entries.stream().map(entry -> Expiry.of(entry.key())).toList();
            if (after == null) {
                earliestMillis = Math.min(earliestAdded, found.isEmpty() ? untilMillis : found.getFirst().atMillis());
            }
            listed.accept(found);
        });
    }

    /** Notes a stored record, which may have expired long ago if it comes from repair or a state transfer. */
    void stored(@Nullable StoredRecord record) {
        if (record != null && record.header().expiresAtMillis() != RecordHeader.NEVER) {
            long atMillis = Math.max(0, record.header().expiresAtMillis());
            earliestMillis = Math.min(earliestMillis, atMillis);
            earliestAdded = Math.min(earliestAdded, atMillis);
        }
    }

    /** Reports whether the row matches an entry. Deletes an entry that an intact row contradicts. */
    public void confirm(Expiry expiry, Consumer<Boolean> confirmed) {
        rows.load(expiry.slot(), expiry.key(), row -> {
            StoredRecord record = row.recordOrNull();
            boolean isConfirmed = record != null && record.header().expiresAtMillis() == expiry.atMillis();
            if (!isConfirmed && !row.isCorrupt()) {
                disk.write(List.of(new Edit(expiry.entry(), null)), () -> {});
            }
            confirmed.accept(isConfirmed);
        });
    }
}
