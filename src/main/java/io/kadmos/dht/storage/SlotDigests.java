package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;

/**
 * For every slot: the sum of the hashes of its rows, the number of its rows and the number of its tombstones. They are
 * written in the same batch as the row. Two replicas with equal rows have equal digests. Different rows have equal
 * digests only by a 64-bit collision. Repair and state transfers rely on that (protocol.md R16, T13).
 */
final class SlotDigests {

    private static final int ENTRY_BYTES = Long.BYTES + 2 * Integer.BYTES;

    private final SegmentDigests segments = new SegmentDigests(this);
    private long[] digests = new long[SlotSpace.DEFAULT.count()];
    private int[] rows = new int[SlotSpace.DEFAULT.count()];
    private int[] tombstones = new int[SlotSpace.DEFAULT.count()];
    private long allRows;
    private long allTombstones;

    /** What a row adds to the digest of its slot. */
    static long hash(Key key, @Nullable RecordHeader header) {
        return header == null ? 0 : hash(key, header.accepted());
    }

    /** What a row adds to the rows of its slot. */
    static int rows(@Nullable RecordHeader header) {
        return header == null ? 0 : 1;
    }

    /** What a row adds to the tombstones of its slot. */
    static int tombstones(@Nullable RecordHeader header) {
        return header != null && header.tombstone() ? 1 : 0;
    }

    private static long hash(Key key, Ballot accepted) {
        long mixed = mix(key.id().high() ^ mix(key.id().middle() ^ key.id().low()));
        mixed = mix(mixed ^ accepted.hlc());
        return mix(mixed ^ accepted.proposer() ^ (long) accepted.epoch() << 32);
    }

    SegmentDigests segments() {
        return segments;
    }

    long of(Slot slot) {
        return slot.index() < digests.length ? digests[slot.index()] : 0;
    }

    /** The digest combined with the number of rows. It is never zero. */
    long fingerprint(Slot slot) {
        long fingerprint = of(slot) ^ mix(rows(slot) + 1L);
        return fingerprint == 0 ? 1 : fingerprint;
    }

    /** What a corrupt row adds to a digest, so that its replica equals neither one with the row nor one without. */
    static long hashOfCorrupt(Key key) {
        return hash(key, Ballot.absentIn(0)) | 1;
    }

    /**
     * Notes that a corrupt row is replaced, whose contribution cannot be subtracted. The digest then equals no other
     * until it is recounted, even if a crash interrupts the recount.
     */
    void invalidate(Slot slot, Key key) {
        segments.invalidate(slot);
        put(slot, of(slot) + hashOfCorrupt(key), rows(slot), tombstones(slot));
    }

    int tombstones(Slot slot) {
        return slot.index() < tombstones.length ? tombstones[slot.index()] : 0;
    }

    /** The number of rows of all slots. */
    long rows() {
        return allRows;
    }

    /** The number of tombstones of all slots. */
    long tombstones() {
        return allTombstones;
    }

    int rows(Slot slot) {
        return slot.index() < rows.length ? rows[slot.index()] : 0;
    }

    /** Replaces the contribution of a row. Returns the batch entry that makes the digest durable. */
    Edit replace(Slot slot, Key key, @Nullable RecordHeader before, @Nullable RecordHeader after) {
        segments.replace(slot, key, before, after);
        return set(slot, of(slot) + hash(key, after) - hash(key, before),
                rows(slot) + rows(after) - rows(before),
                tombstones(slot) + tombstones(after) - tombstones(before));
    }

    /** Sets the sums of a slot. Returns the batch entry that makes them durable. */
    Edit set(Slot slot, long digest, int stored, int deleted) {
        put(slot, digest, stored, deleted);
        return new Edit(Layout.digest(slot),
                ByteBuffer.allocate(ENTRY_BYTES).putLong(digest).putInt(stored).putInt(deleted).array());
    }

    /** Loads an entry from the disk. Returns whether it is a well-formed digest. */
    boolean loadEntry(Entry entry) {
        ByteBuffer value = ByteBuffer.wrap(entry.value());
        if (value.remaining() != ENTRY_BYTES) {
            return false;
        }
        put(Layout.slotOf(entry.key()), value.getLong(), value.getInt(), value.getInt());
        return true;
    }

    private void put(Slot slot, long digest, int stored, int deleted) {
        if (slot.index() >= digests.length) {
            digests = Arrays.copyOf(digests, SlotSpace.MAX_COUNT);
            rows = Arrays.copyOf(rows, SlotSpace.MAX_COUNT);
            tombstones = Arrays.copyOf(tombstones, SlotSpace.MAX_COUNT);
        }
        allRows += stored - rows[slot.index()];
        allTombstones += deleted - tombstones[slot.index()];
        digests[slot.index()] = digest;
        rows[slot.index()] = stored;
        tombstones[slot.index()] = deleted;
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
