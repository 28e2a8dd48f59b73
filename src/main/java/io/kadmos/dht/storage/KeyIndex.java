package io.kadmos.dht.storage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.runtime.Disk.Edit;

/**
 * The key index: one entry for every row of a client key, in the byte order of the keys (protocol.md R21, R39). It is
 * updated in the same batch as the row. An entry holds a summary of the record, so that a listing reads only the rows
 * whose values it carries. The first overwrite of a small value empties the entry, so that later overwrites do not
 * touch the index, and a listing then reads the row. Only {@link IndexedTombstones} removes an entry whose row stays.
 * Event loop only.
 */
final class KeyIndex {

    /** The maximum size of a small value. For a larger one, writing the summary adds almost no cost. */
    static final int SMALL_BYTES = 4 << 10;

    private static final byte[] SEE_ROW = {};

    private boolean isComplete;
    /** The keys whose entries were written since a page was requested; null if no page is in use. */
    private @Nullable Set<Key> written;
    private long addedTombstones;

    /** Whether every row has its entry. */
    boolean isComplete() {
        return isComplete;
    }

    /** Marks the index as complete: every row has its entry from now on. */
    void completed() {
        isComplete = true;
        stopNoting();
    }

    /** Starts to record which entries are written. */
    void note() {
        written = new HashSet<>();
    }

    void stopNoting() {
        written = null;
    }

    long addedTombstones() {
        return addedTombstones;
    }

    /** Whether the entry of a key was written since {@link #note}. */
    boolean hasWritten(Key key) {
        return written != null && written.contains(key);
    }

    /** The index update for a change of a row; empty if there is none. */
    Optional<Edit> edit(Key key, @Nullable StoredRecord before, @Nullable StoredRecord after) {
        if (key.isInternal() || (isComplete && hasEmptyEntry(before) && hasEmptyEntry(after))) {
            return Optional.empty();
        }
        if (written != null) {
            written.add(key);
        }
        addedTombstones += SlotDigests.tombstones(RowEdits.header(after));
        byte[] entry = after == null ? null : entry(new StoredRow.Inline(after));
        return Optional.of(new Edit(Layout.indexed(key.utf8()), entry));
    }

    /** It depends only on the record, because an overwrite does not read the entry that it may have to replace. */
    private static boolean hasEmptyEntry(@Nullable StoredRecord record) {
        return record != null && !Manifest.isIn(record.body())
                && isSmallOverwrite(record.header(), record.body().value().length());
    }

    private static boolean isSmallOverwrite(RecordHeader header, int valueBytes) {
        List<AppliedOp> writes = header.history().newest();
        return !header.tombstone() && valueBytes <= SMALL_BYTES && (writes.isEmpty() || !writes.getFirst().created());
    }

    /** The entry of a row, which is null if it cannot be read. */
    static byte[] entry(@Nullable StoredRow row) {
        if (row == null || (row instanceof StoredRow.Inline(var record) && hasEmptyEntry(record))) {
            return SEE_ROW;
        }
        Summary summary = row.summary();
        if (isSmallOverwrite(row.header(), summary.bytes())) { // a small value that is stored apart from its row
            return SEE_ROW;
        }
        byte[] entry = new byte[RecordCodec.size(summary) + Checksum.BYTES];
        RecordCodec.write(summary, ByteBuffer.wrap(entry));
        Checksum.seal(entry);
        return entry;
    }

    /** The summary in an entry; empty if the row must be read, for example because the entry is corrupt. */
    static Optional<Summary> summary(byte[] entry) {
        try {
            return Checksum.verify(entry).map(RecordCodec::readSummary);
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            return Optional.empty();
        }
    }
}
