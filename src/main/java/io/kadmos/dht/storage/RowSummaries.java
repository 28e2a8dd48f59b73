package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Reading;
import io.kadmos.dht.storage.RangeScan.Found;

/**
 * Summarizes the rows that an index scan found, once they are durable (protocol.md R5). A cached row is read from
 * memory, because a write of it may be pending. Every other row is durable and is read from the disk. Event loop only.
 */
final class RowSummaries {

    private final Disk disk;
    private final Rows rows;
    private final List<Found> found;
    /** The summaries in the order of {@link #found}; null where the row no longer exists. */
    private final @Nullable KeyEntry[] entries;
    /** The indexes into {@link #found} of the rows that must be read from the disk. */
    private final List<Integer> unread = new ArrayList<>();
    private int open = 1;

    RowSummaries(Disk disk, Rows rows, List<Found> found) {
        this.disk = disk;
        this.rows = rows;
        this.found = found;
        this.entries = new KeyEntry[found.size()];
    }

    /** Delivers the listing up to {@code until}, where the scan ended; null means the end of the range. */
    void read(@Nullable Bytes until, Consumer<KeyListing> listed) {
        Runnable reported = () -> {
            if (--open == 0) {
                listed.accept(listing(until));
            }
        };
        for (int i = 0; i < entries.length; i++) {
            Found each = found.get(i);
            if (!isInMemory(i, reported)) {
                entries[i] = new KeyEntry(each.key(), each.summary());
                if (each.summary() == null) {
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

    private boolean isInMemory(int place, Runnable durable) {
        Row row = rows.cached(found.get(place).key());
        if (row == null) {
            return false;
        }
        StoredRecord record = row.recordOrNull();
        if (record != null || row.isCorrupt()) {
            entries[place] = new KeyEntry(row.key(), record == null ? null : Summary.of(record));
        } else {
            entries[place] = null;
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
        return new KeyEntry(row.key(), stored.map(StoredRow::summary).orElse(null));
    }

    /** If the value for which the scan skipped a folder no longer exists, the listing ends at that value. */
    private KeyListing listing(@Nullable Bytes until) {
        List<KeyEntry> listed = new ArrayList<>(entries.length);
        for (int i = 0; i < entries.length; i++) {
            KeyEntry entry = entries[i];
            if (entry != null) {
                listed.add(entry);
            }
            if (found.get(i).endsFolder() && (entry == null || !entry.mayHaveValue())) {
                return new KeyListing(listed, KeyRange.justAfter(found.get(i).key()));
            }
        }
        return new KeyListing(listed, until);
    }
}
