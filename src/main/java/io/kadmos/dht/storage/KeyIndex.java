package io.kadmos.dht.storage;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.runtime.Disk.Edit;

/**
 * The key index: one entry for every row of a client key, in the byte order of the keys (protocol.md R21).
 * It is updated in the same batch as the row. The entry of a small value is empty and a listing reads the row, so
 * overwriting such a value does not touch the index. The entry of a large value or a tombstone holds a summary of the
 * record, so that a listing reads neither large values nor the row of each deleted key. Only
 * {@link IndexedTombstones} removes an entry whose row stays. Event loop only.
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
        if (key.isInternal() || (isComplete && isSmallValue(before) && isSmallValue(after))) {
            return Optional.empty();
        }
        if (written != null) {
            written.add(key);
        }
        addedTombstones += SlotDigests.tombstones(RowEdits.header(after));
        return Optional.of(new Edit(Layout.indexed(key.utf8()), after == null ? null : entry(Summary.of(after))));
    }

    private static boolean isSmallValue(@Nullable StoredRecord record) {
        return record != null && !record.header().tombstone() && record.body().value().length() <= SMALL_BYTES
                && !Manifest.isIn(record.body());
    }

    /** The entry of a row that has this summary; null if the row cannot be read. */
    static byte[] entry(@Nullable Summary summary) {
        if (summary == null || (summary.hasValue() && summary.bytes() <= SMALL_BYTES)) {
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
