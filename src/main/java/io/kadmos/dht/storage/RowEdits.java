package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk.Edit;

/** Computes the batch entries for a change of a row: the row, its digest, its expiry entry and its index entry. */
final class RowEdits {

    private final SlotDigests digests;
    private final KeyIndex index;

    RowEdits(SlotDigests digests, KeyIndex index) {
        this.digests = digests;
        this.index = index;
    }

    List<Edit> of(Row row, @Nullable StoredRecord before, @Nullable StoredRecord after) {
        List<Edit> edits = new ArrayList<>(4);
        byte[] bytes = after == null ? null : RowFormat.write(after);
        edits.add(new Edit(Layout.row(row.slot(), row.key()), bytes));
        edits.add(digests.replace(row.slot(), row.key(), before, after));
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

    private static long expiry(@Nullable StoredRecord record) {
        return record == null ? RecordHeader.NEVER : record.header().expiresAtMillis();
    }
}
