package io.kadmos.dht.storage;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Segments;
import io.kadmos.dht.record.SlotSpace;

/**
 * The digest of one slot, split by segment. It covers the rows up to the last one that a listing has reached without a
 * gap, and follows their changes. A change during a scan overrides what the scan has read. This class does no I/O.
 */
final class SegmentSums {

    private final SlotSpace space;
    private final long[] sums = new long[Segments.COUNT];
    /** The hashes of the uncovered rows that have changed while scans were open. */
    private final Map<Key, Long> changed = new HashMap<>();
    private @Nullable Key coveredUpTo;
    private boolean isComplete;
    private int openScans;

    SegmentSums(SlotSpace space) {
        this.space = space;
    }

    /** The sums of a slot without rows, which need no listing. */
    static SegmentSums ofEmptySlot(SlotSpace space) {
        SegmentSums empty = new SegmentSums(space);
        empty.isComplete = true;
        return empty;
    }

    /** The digest of each segment; empty until a listing has reached the end of the slot. */
    Optional<List<Long>> digests() {
        return isComplete ? Optional.of(Arrays.stream(sums).boxed().toList()) : Optional.empty();
    }

    void replace(Key key, long hashBefore, long hashAfter) {
        if (covers(key)) {
            add(key, hashAfter - hashBefore);
        } else if (openScans > 0) {
            changed.put(key, hashAfter);
        }
    }

    /** Notes that a scan begins after a key, and returns the receiver of its result. */
    Consumer<Optional<RowPage>> beginScan(@Nullable Key after) {
        if (isComplete || (after != null && !covers(after))) {
            return _ -> {};
        }
        openScans++;
        return page -> {
            page.ifPresent(this::extend);
            if (--openScans == 0) {
                changed.clear();
            }
        };
    }

    private void extend(RowPage page) {
        Map<Key, Long> hashes = new HashMap<>(changed);
        page.items().forEach(item -> hashes.putIfAbsent(item.key(), SlotDigests.hash(item.key(), item.header())));
        hashes.keySet().removeIf(this::covers);
        if (!page.more()) {
            isComplete = true;
        } else if (!covers(page.last())) {
            coveredUpTo = page.last();
        }
        hashes.keySet().removeIf(key -> !covers(key));
        hashes.forEach(this::add);
    }

    private boolean covers(Key key) {
        return isComplete || (coveredUpTo != null && Key.BY_ID.compare(key, coveredUpTo) <= 0);
    }

    private void add(Key key, long hash) {
        sums[space.segmentOf(key.id())] += hash;
    }
}
