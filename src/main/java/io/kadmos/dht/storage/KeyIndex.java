package io.kadmos.dht.storage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.runtime.Disk.Edit;

/**
 * The index of keys: an entry for every row but receipts, in the order of the keys' bytes (protocol.md R21). It changes
 * in the batch of the row. The entry of a small value is empty, and a listing reads its row; so a client that replaces
 * such a value pays nothing for the index. The entry of a large value or a tombstone has the summary of the record,
 * because a listing must not read large values, nor a row for each deleted key. Event loop only.
 */
final class KeyIndex {

    /** Up to here a value is small: beside the write of a larger one, that of its summary costs next to nothing. */
    static final int SMALL_BYTES = 4 << 10;

    private static final byte[] SEE_ROW = {};

    private boolean isComplete;
    /** The keys whose entries were written since a build began to read a page; null if none reads. */
    private @Nullable Set<Key> written;

    /** Whether every row has its entry. */
    boolean isComplete() {
        return isComplete;
    }

    /** Every row has its entry from now on. */
    void completed() {
        isComplete = true;
        written = null;
    }

    /** Begins to note whose entries are written. */
    void note() {
        written = new HashSet<>();
    }

    /** Whether the entry of a key was written since {@link #note}. */
    boolean hasWritten(Key key) {
        return written != null && written.contains(key);
    }

    /** What changes in the index when a row changes; empty if nothing does. */
    Optional<Edit> edit(Key key, @Nullable StoredRecord before, @Nullable StoredRecord after) {
        if (key.isReceipt() || (isComplete && isSmallValue(before) && isSmallValue(after))) {
            return Optional.empty();
        }
        if (written != null) {
            written.add(key);
        }
        return Optional.of(new Edit(Layout.indexed(key.utf8()), after == null ? null : entry(after)));
    }

    private static boolean isSmallValue(@Nullable StoredRecord record) {
        return record != null && !record.header().tombstone() && record.body().value().length() <= SMALL_BYTES;
    }

    /** The entry of a row that has this record; null if the row cannot be read. */
    static byte[] entry(@Nullable StoredRecord record) {
        if (record == null || isSmallValue(record)) {
            return SEE_ROW;
        }
        Summary summary = Summary.of(record);
        byte[] entry = new byte[RecordCodec.size(summary) + Checksum.BYTES];
        RecordCodec.write(summary, ByteBuffer.wrap(entry));
        Checksum.seal(entry);
        return entry;
    }

    /** The summary in an entry; empty if the row has to tell, also because the entry is damaged. */
    static Optional<Summary> summary(byte[] entry) {
        try {
            return Checksum.verify(entry).map(RecordCodec::readSummary);
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            return Optional.empty();
        }
    }
}
