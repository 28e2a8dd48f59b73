package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.storage.RangeScan.Found;

/**
 * Summarizes the rows that an index scan found, once they are durable (protocol.md R5). A cached row is read from
 * memory, because a write of it may be pending. Every other row is durable, and is read from the disk unless its index
 * entry suffices. Event loop only.
 */
final class RowSummaries {

    private final Disk disk;
    private final Rows rows;
    private final List<Found> found;
    private final KeyOrder.Bodies bodies;
    /** The summaries in the order of {@link #found}; null where the row no longer exists. */
    private final @Nullable KeyEntry[] entries;
    /** The indexes into {@link #found} of the rows that must be read from the disk. */
    private final List<Integer> unread = new ArrayList<>();
    private int open = 1;

    RowSummaries(Disk disk, Rows rows, List<Found> found, KeyOrder.Bodies bodies) {
        this.disk = disk;
        this.rows = rows;
        this.found = found;
        this.bodies = bodies;
        this.entries = new KeyEntry[found.size()];
    }

    /** Delivers the listing up to {@code until}, where the scan ended; null means the end of the range. */
    void read(@Nullable Bytes until, Consumer<IndexPage> listed) {
        Runnable reported = () -> {
            if (--open == 0) {
                listed.accept(listing(until));
            }
        };
        for (int i = 0; i < entries.length; i++) {
            Found each = found.get(i);
            if (!isInMemory(i, reported)) {
                entries[i] = new KeyEntry(each.key(), each.summary());
                if (needsRow(each)) {
                    unread.add(i);
                }
            }
        }
        disk.getAll(unread.stream().map(i -> Layout.row(found.get(i).slot(), found.get(i).key())).toList(),
                readings -> {
                    for (int i = 0; i < readings.size(); i++) {
                        if (!isInMemory(unread.get(i), reported)) {
                            entries[unread.get(i)] = entry(found.get(unread.get(i)), readings.get(i));
                        }
                    }
                    reported.run();
                });
    }

    /** Whether the index entry has no summary, or the listing carries the body. */
    private boolean needsRow(Found row) {
        Summary summary = row.summary();
        return summary == null || (summary.hasValue() && summary.bytes() <= KeyEntry.MAX_VALUE_BYTES
                && bodies.slots().test(row.slot()));
    }

    private boolean isInMemory(int place, Runnable durable) {
        Row row = rows.cached(found.get(place).key());
        if (row == null) {
            return false;
        }
        StoredRecord record = row.recordOrNull();
        if (record != null) {
            entries[place] = entry(found.get(place), record);
        } else {
            entries[place] = row.isCorrupt() ? new KeyEntry(row.key(), row.summary()) : null;
        }
        open++;
        row.whenDurable(durable);
        return true;
    }

    private @Nullable KeyEntry entry(Found row, Reading reading) {
        if (reading instanceof Reading.Absent) {
            return null;
        }
        Optional<StoredRow> stored = reading instanceof Reading.Found(var bytes)
                ? RowFormat.read(bytes)
                : Optional.empty();
        if (stored.isEmpty()) {
            rows.load(row.slot(), row.key(), corrupt -> {}); // triggers the repair of the row
        }
        return stored.orElse(null) instanceof StoredRow.Inline(var record)
                ? entry(row, record)
                : new KeyEntry(row.key(), stored.map(StoredRow::summary).orElse(null));
    }

    private KeyEntry entry(Found row, StoredRecord record) {
        boolean hasBody = !record.header().tombstone() && bodies.slots().test(row.slot())
                && KeyEntry.isListable(record.body());
        return new KeyEntry(row.key(), Summary.of(record), hasBody ? record.body() : null);
    }

    /** If the value for which the scan skipped a folder no longer exists, the listing ends at that value. */
    private IndexPage listing(@Nullable Bytes until) {
        List<KeyEntry> listed = new ArrayList<>(entries.length);
        for (int i = 0; i < entries.length; i++) {
            KeyEntry entry = entries[i];
            if (entry != null) {
                listed.add(entry);
            }
            if (found.get(i).endsFolder() && (entry == null || !entry.mayHaveValue())) {
                return new IndexPage(fitted(listed), KeyRange.justAfter(found.get(i).key()));
            }
        }
        return new IndexPage(fitted(listed), until);
    }

    /** Removes the bodies that do not fit. */
    private List<KeyEntry> fitted(List<KeyEntry> listed) {
        int bytes = 0;
        for (KeyEntry entry : listed) {
            bytes += entry.key().length() + (entry.summary() == null ? 0 : RecordCodec.size(entry.summary()));
        }
        for (int i = 0; i < listed.size(); i++) {
            KeyEntry entry = listed.get(i);
            bytes += entry.body() == null ? 0 : RecordCodec.size(entry.body());
            if (bytes > bodies.maxBytes()) {
                listed.set(i, new KeyEntry(entry.key(), entry.summary()));
            }
        }
        return listed;
    }
}
