package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk.Edit;

/** Computes the batch entries for a change of a row: the row, its value, digest, expiry and index entry. */
final class RowEdits {

    private final SlotDigests digests;
    private final KeyIndex index;
    private final BodyTable bodies;
    private final CompleteSlots complete;

    RowEdits(SlotDigests digests, KeyIndex index, BodyTable bodies, CompleteSlots complete) {
        this.complete = complete;
        this.bodies = bodies;
        this.digests = digests;
        this.index = index;
    }

    /** The entries that replace the current record of a row. */
    List<Edit> of(Row row, @Nullable StoredRecord after) {
        StoredRecord before = row.recordOrNull();
        List<Edit> edits = new ArrayList<>(4);
        bodies.edit(row, after, edits);
        if (row.isCorrupt()) {
            digests.invalidate(row.slot(), row.key());
        }
        if (after == null) {
            complete.erased(row.slot());
        }
        edits.add(digests.replace(row.slot(), row.key(), header(before), header(after)));
        index.edit(row.key(), before, after).ifPresent(edits::add);
        UploadIndex.edit(row.key(), after).ifPresent(edits::add);
        long ended = expiry(before);
        long ends = expiry(after);
        if (ended != ends) {
            if (ended != RecordHeader.NEVER) {
                edits.add(new Edit(Layout.expiry(ended, row.slot(), row.key()), null));
            }
            if (ends != RecordHeader.NEVER) {
                edits.add(new Edit(Layout.expiry(ends, row.slot(), row.key()), new byte[0]));
            }
        }
        return edits;
    }

    static @Nullable RecordHeader header(@Nullable StoredRecord record) {
        return record == null ? null : record.header();
    }

    private static long expiry(@Nullable StoredRecord record) {
        return record == null ? RecordHeader.NEVER : record.header().expiresAtMillis();
    }
}
