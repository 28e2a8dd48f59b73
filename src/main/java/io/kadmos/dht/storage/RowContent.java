package io.kadmos.dht.storage;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.StoredRecord;

/**
 * What the disk holds for a key, after both its row and its value have been read.
 *
 * @param record null if the key is absent or its row is corrupt
 * @param isReadError whether the disk reported an error, which may be temporary
 */
record RowContent(@Nullable StoredRecord record, boolean isCorrupt, boolean isReadError) {

    static final RowContent ABSENT = new RowContent(null, false, false);
    static final RowContent CORRUPT = new RowContent(null, true, false);
    static final RowContent UNREADABLE = new RowContent(null, true, true);

    static RowContent intact(StoredRecord record) {
        return new RowContent(record, false, false);
    }
}
