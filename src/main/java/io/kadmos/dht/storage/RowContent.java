package io.kadmos.dht.storage;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk.Reading;

/**
 * What the disk holds for a key, after both its row and its value have been read.
 *
 * @param record null if the key is absent or its row is corrupt
 * @param isReadError whether the disk reported an error, which may be temporary
 * @param accessError why a file could not be opened, if that is the error
 */
record RowContent(@Nullable StoredRecord record, boolean isCorrupt, boolean isReadError, @Nullable String accessError) {

    static final RowContent ABSENT = new RowContent(null, false, false, null);
    static final RowContent CORRUPT = new RowContent(null, true, false, null);

    static RowContent unreadable(Reading.Unreadable error) {
        return new RowContent(null, true, true, error.isInaccessible() ? error.reason() : null);
    }

    static RowContent intact(StoredRecord record) {
        return new RowContent(record, false, false, null);
    }
}
