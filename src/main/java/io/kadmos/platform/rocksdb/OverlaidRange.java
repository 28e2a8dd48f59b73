package io.kadmos.platform.rocksdb;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;

/** The entries of a range after some edits that the database may not have yet. Both are sorted by key. */
final class OverlaidRange implements Iterator<Entry> {

    private final Iterator<Entry> stored;
    private final Queue<Edit> edits;
    private @Nullable Entry nextStored;
    private @Nullable Entry next;

    OverlaidRange(Iterator<Entry> stored, List<Edit> edits) {
        this.stored = stored;
        this.edits = new ArrayDeque<>(edits);
    }

    @Override
    public boolean hasNext() {
        while (next == null && (nextStored != null || stored.hasNext() || !edits.isEmpty())) {
            next = takeLowest();
        }
        return next != null;
    }

    /** Null if the lowest key is deleted. */
    private @Nullable Entry takeLowest() {
        Entry entry = nextStored == null && stored.hasNext() ? stored.next() : nextStored;
        if (edits.isEmpty() || (entry != null && Arrays.compareUnsigned(entry.key(), edits.element().key()) < 0)) {
            nextStored = null;
            return entry;
        }
        Edit edit = edits.remove();
        nextStored = entry != null && Arrays.equals(entry.key(), edit.key()) ? null : entry;
        return edit.value() == null ? null : new Entry(edit.key(), edit.value());
    }

    @Override
    public Entry next() {
        Entry entry = hasNext() ? next : null;
        if (entry == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return entry;
    }
}
