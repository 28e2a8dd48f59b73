package io.kadmos.dht.storage;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.EventLoop;

/**
 * This node's rows in key order, across all slots (protocol.md R21). It needs the key index, which version 0.1.0 does
 * not write. The first start after that version builds the index while the node serves. Event loop only.
 */
public final class KeyOrder {

    private final Disk disk;
    private final Rows rows;
    private final KeyIndex index;
    private final IndexBuild build;
    private final IndexedTombstones tombstones;

    KeyOrder(Disk disk, Rows rows, KeyIndex index) {
        this.disk = disk;
        this.rows = rows;
        this.index = index;
        this.build = new IndexBuild(disk, index);
        this.tombstones = new IndexedTombstones(disk, index);
    }

    /**
     * The bodies of small values that a listing carries. Those that do not fit are left out, because ending the listing
     * instead would waste the rows that the other members have read after that point.
     *
     * @param maxBytes the size of the whole listing up to which it takes bodies
     */
    public record Bodies(Predicate<Slot> slots, int maxBytes) {}

    /** The first disk key of the index. */
    public static byte[] firstKey() {
        return Layout.index()[0];
    }

    /** Whether an edit takes an entry of the index out of listings. Callable from any thread. */
    public static boolean hidesOrRemovesAnEntry(Disk.Edit edit) {
        byte[] value = edit.value();
        return Layout.isIndexed(edit.key()) && (value == null || isHidden(new Disk.Entry(edit.key(), value)));
    }

    private static boolean isHidden(Disk.Entry entry) {
        TombstoneEntry tombstone = TombstoneEntry.of(entry);
        return tombstone != null && tombstone.isHidden();
    }

    /** The first disk key after the index. */
    public static byte[] endKey() {
        return Layout.index()[1];
    }

    /** The entries of deleted keys. */
    public IndexedTombstones tombstones() {
        return tombstones;
    }

    /**
     * Uses the existing index, or builds it page by page.
     *
     * @param start how many times a node has started on this disk, including this start
     */
    public void start(EventLoop loop, long start) {
        build.start(loop, start);
    }

    /** The progress of the index build, from 0 to 1. Ranges can be listed once it is 1. */
    public double built() {
        return index.isComplete() ? 1 : build.done();
    }

    /**
     * Lists the durable rows of a range in key order, with at most {@code limit} values. The result is empty if the
     * disk cannot be read or the index is incomplete.
     *
     * @param slots returns the slot of a key, or empty if the key is to be skipped
     */
    public void list(KeyRange range, int limit, Function<Key, Optional<Slot>> slots,
            Consumer<Optional<IndexPage>> listed) {
        list(range, limit, slots, new Bodies(_ -> false, 0), Long.MAX_VALUE, listed);
    }

    /** As above, with bodies. Tombstones that are known to be chosen are listed if their ballots reach a timestamp. */
    public void list(KeyRange range, int limit, Function<Key, Optional<Slot>> slots, Bodies bodies, long deletedSince,
            Consumer<Optional<IndexPage>> listed) {
        if (index.isComplete()) {
            new RangeScan(disk, rows, range, new RangeScan.Choice(limit, slots, bodies, deletedSince), listed).start();
        } else {
            listed.accept(Optional.empty());
        }
    }
}
