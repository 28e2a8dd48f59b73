package io.kadmos.dht.storage;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;

/**
 * The digests of the segments of a few large slots, by which sealed replicas find their differences without listing all
 * rows (protocol.md T14). They are kept in memory. They are summed up while such a slot is copied, and whenever
 * something lists it, as repair does for a busy slot, and a proposer before every renewal. Event loop only.
 */
public final class SegmentDigests {

    /** A state transfer lists a smaller slot in three pages. */
    private static final int MIN_ROWS = 2_048;
    /** Each takes 32 KiB. The slot that was neither written nor listed for the longest time is dropped. */
    private static final int MAX_SLOTS = 64;

    private final SlotDigests digests;
    private final SequencedMap<Slot, SegmentSums> slots = new LinkedHashMap<>(MAX_SLOTS, 1, true);
    private SlotSpace space = SlotSpace.DEFAULT;

    SegmentDigests(SlotDigests digests) {
        this.digests = digests;
    }

    /** Sets the slots of the cluster, on which the segments depend. */
    public void use(SlotSpace bootstrapped) {
        space = bootstrapped;
        slots.clear();
    }

    /** The digest of each segment of a slot, if they are known and add up to the digest of the slot. */
    public Optional<List<Long>> of(Slot slot) {
        return Optional.ofNullable(slots.get(slot)).flatMap(SegmentSums::digests)
                .filter(sums -> sums.stream().mapToLong(Long::longValue).sum() == digests.of(slot));
    }

    /** Whether a slot has enough rows for segment digests. */
    public boolean isLarge(Slot slot) {
        return digests.rows(slot) >= MIN_ROWS;
    }

    /** Begins to sum up the segments of a slot that is about to be copied, unless it has rows. */
    public void followIfEmpty(Slot slot) {
        if (digests.rows(slot) == 0) {
            add(slot, SegmentSums.ofEmptySlot(space));
        }
    }

    /** Drops the digests of a slot that has turned out to be small. */
    public void dropIfSmall(Slot slot) {
        if (!isLarge(slot)) {
            slots.remove(slot);
        }
    }

    private void add(Slot slot, SegmentSums sums) {
        slots.put(slot, sums);
        if (slots.size() > MAX_SLOTS) {
            slots.pollFirstEntry();
        }
    }

    SlotSpace space() {
        return space;
    }

    /** Notes that a scan of a slot begins after a key, and returns the receiver of its result. */
    Consumer<Optional<RowPage>> beginScan(Slot slot, @Nullable Key after) {
        if (after == null && isLarge(slot) && !slots.containsKey(slot)) {
            add(slot, new SegmentSums(space));
        }
        SegmentSums sums = slots.get(slot);
        return sums == null ? _ -> {} : sums.beginScan(after);
    }

    void replace(Slot slot, Key key, @Nullable RecordHeader before, @Nullable RecordHeader after) {
        SegmentSums sums = slots.isEmpty() ? null : slots.get(slot);
        if (sums != null) {
            sums.replace(key, SlotDigests.hash(key, before), SlotDigests.hash(key, after));
        }
    }

    /** Drops the digests of a slot with a corrupt row, which a state transfer must not skip. */
    void invalidate(Slot slot) {
        slots.remove(slot);
    }
}
