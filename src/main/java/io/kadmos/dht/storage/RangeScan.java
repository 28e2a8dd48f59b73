package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Scanned;
import io.kadmos.dht.storage.IndexedTombstones.Span;

/**
 * One listing of a range through the key index (protocol.md R21). When a key with a value is in a folder, the scan
 * skips the rest of that folder, so the cost of a folder does not depend on its size. The scan ends when it has enough
 * values, or at limits on rows, bytes and reads that keep the node responsive. Event loop only.
 */
final class RangeScan {

    static final int MAX_ROWS = 4_096;
    /** The approximate maximum size of a listing, which leaves bandwidth for other messages. */
    static final int MAX_BYTES = 256 << 10;
    private static final int MAX_READS = 256;
    /** The minimum number of entries of the first read. */
    private static final int FIRST_READ = 128;
    /** Limits the entries of slots that the listing skips. */
    private static final int MAX_EXAMINED = 2 * MAX_ROWS;
    /** Limits the tombstones that the listing omits, which cost far less than other entries. */
    private static final int MAX_HIDDEN = 8 * MAX_ROWS;
    /** Roughly how many hidden entries cost as much as a listed one. */
    private static final int HIDDEN_PER_LISTED = 16;

    private final Disk disk;
    private final Rows rows;
    private final KeyRange range;
    private final Choice choice;
    private final Consumer<Optional<IndexPage>> listed;
    private final List<Found> found = new ArrayList<>();
    private int values;
    private int bytes;
    private int reads;
    private int examined;
    private int hidden;
    /** The entries that could be hidden or removed. */
    private int due;
    private @Nullable TombstoneEntry firstDue;
    private @Nullable TombstoneEntry lastDue;

    /**
     * Selects at most {@code limit} values, among the keys for which {@code slots} returns a slot.
     *
     * @param deletedSince hidden tombstones are listed only if their ballots reach this HLC timestamp
     */
    record Choice(int limit, Function<Key, Optional<Slot>> slots, KeyOrder.Bodies bodies, long deletedSince) {}

    /**
     * An index entry.
     *
     * @param summary null if the row must be read
     * @param endsFolder whether the scan skipped the rest of the key's folder
     */
    record Found(Slot slot, Key key, @Nullable Summary summary, boolean endsFolder) {}

    RangeScan(Disk disk, Rows rows, KeyRange range, Choice choice, Consumer<Optional<IndexPage>> listed) {
        this.disk = disk;
        this.rows = rows;
        this.range = range;
        this.choice = choice;
        this.listed = listed;
    }

    void start() {
        readFrom(range.from(), Math.max(FIRST_READ, choice.limit() + 1));
    }

    private void readFrom(Bytes point, int count) {
        if (KeyRange.compare(point, range.end()) >= 0) {
            describe(null);
        } else if (reads++ == MAX_READS || examined >= MAX_EXAMINED || hidden >= MAX_HIDDEN) {
            describe(point);
        } else {
            disk.scan(Layout.indexed(point.array()), Layout.indexed(range.end().array()),
                    Bounds.of(count), scanned -> {
                        switch (scanned) {
                            case Scanned.Unreadable _ -> listed.accept(Optional.empty());
                            case Scanned.Entries(var entries, var more) -> examineEntries(point, entries, more);
                        }
                    });
        }
    }

    /**
     * Examines the entries of one read, and continues the scan. The next read depends on the useful part of this one:
     * it is long among tombstones, and short among folders.
     */
    private void examineEntries(Bytes from, List<Entry> entries, boolean more) {
        Bytes next = from;
        int passedBefore = examined + hidden;
        for (Entry entry : entries) {
            if (Arrays.compareUnsigned(entry.key(), 1, entry.key().length, next.array(), 0, next.length()) >= 0) {
                TombstoneEntry tombstone = TombstoneEntry.of(entry);
                if (tombstone != null && isOmitted(tombstone)) {
                    hidden++;
                    countIfDue(tombstone);
                    continue;
                }
                examined++;
                next = examineEntry(Layout.keyOfIndexed(entry.key()), entry.value(), tombstone);
                if (values == choice.limit() || found.size() == MAX_ROWS || bytes >= MAX_BYTES) {
                    describe(next);
                    return;
                }
            }
        }
        if (more) {
            next = KeyRange.max(next, KeyRange.justAfter(Layout.keyOfIndexed(entries.getLast().key())));
        }
        long wanted = values == 0 ? MAX_ROWS : 2L * (examined + hidden - passedBefore);
        readFrom(more ? next : range.end(),
                Math.clamp(Math.min(wanted, MAX_EXAMINED - examined), 1, MAX_ROWS - found.size()));
    }

    private boolean isOmitted(TombstoneEntry tombstone) {
        return tombstone.isHidden() && tombstone.accepted().hlc() < choice.deletedSince();
    }

    private void countIfDue(@Nullable TombstoneEntry tombstone) {
        if (tombstone != null && (!tombstone.isHidden() || rows.keyOrder().tombstones().isRemovable(tombstone))) {
            firstDue = due++ == 0 ? tombstone : firstDue;
            lastDue = tombstone;
        }
    }

    /** Adds an entry, and returns the point from which the scan continues. */
    private Bytes examineEntry(Key key, byte[] entry, @Nullable TombstoneEntry tombstone) {
        Optional<Slot> slot = choice.slots().apply(key);
        if (slot.isEmpty()) {
            return KeyRange.justAfter(key);
        }
        countIfDue(tombstone);
        Summary summary = KeyIndex.summary(entry).orElse(null);
        boolean mayHaveValue = summary == null || summary.hasValue();
        Bytes folder = mayHaveValue ? range.folder(key) : null;
        found.add(new Found(slot.get(), key, summary, folder != null));
        values += mayHaveValue ? 1 : 0;
        bytes += key.length() + (summary == null ? RecordCodec.BALLOT_BYTES : RecordCodec.size(summary));
        return folder == null ? KeyRange.justAfter(key) : KeyRange.afterPrefix(folder);
    }

    private void describe(@Nullable Bytes until) {
        if (firstDue != null && lastDue != null && due * HIDDEN_PER_LISTED >= hidden) {
            rows.keyOrder().tombstones()
                    .listed(new Span(Bytes.wrap(firstDue.key().utf8()), KeyRange.justAfter(lastDue.key())), due);
        }
        new RowSummaries(disk, rows, found, choice.bodies()).read(until,
                listing -> listed.accept(Optional.of(listing)));
    }
}
