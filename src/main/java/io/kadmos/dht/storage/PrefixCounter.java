package io.kadmos.dht.storage;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Summary;

/**
 * Counts the keys and bytes under one prefix, per slot and in memory (protocol.md P1). Every change of a row updates
 * the counts. A scan of the key index initializes them, and corrects them after a corrupt row was replaced. Event loop
 * only.
 */
public final class PrefixCounter {

    private final String prefix;
    private final SlotSpace space;
    private @Nullable Counts counts;
    private @Nullable Recount recount;
    private boolean isExact;
    private Predicate<Slot> summed = _ -> false;
    private PrefixUsage sum = PrefixUsage.NONE;

    /** A counter that knows nothing until its first scan has ended. */
    public PrefixCounter(String prefix, SlotSpace space) {
        this.prefix = prefix;
        this.space = space;
    }

    private final class Counts {

        private final long[] keys = new long[space.count()];
        private final long[] bytes = new long[space.count()];
        private final long[] evictableBytes = new long[space.count()];

        void add(Key key, PrefixUsage change) {
            int slot = space.slotOf(key.id()).index();
            keys[slot] += change.keys();
            bytes[slot] += change.bytes();
            evictableBytes[slot] += change.evictableBytes();
        }

        PrefixUsage of(Slot slot) {
            return new PrefixUsage(keys[slot.index()], bytes[slot.index()], evictableBytes[slot.index()]);
        }
    }

    /** A scan in progress. It applies changes before its cursor, and remembers those that the next page may miss. */
    private final class Recount {

        private final Counts found = new Counts();
        private final Map<Key, PrefixUsage> ahead = new HashMap<>();
        /** Null after the last page. */
        private @Nullable Bytes cursor = Bytes.EMPTY;

        boolean hasPassed(Key key) {
            return cursor == null || KeyRange.compare(Bytes.wrap(key.utf8()), cursor) < 0;
        }
    }

    /** Counts the change of a row. Must be called before the row takes its new record. */
    void changing(Row row, @Nullable StoredRecord next) {
        Key key = row.key();
        if (!key.text().startsWith(prefix)) {
            return;
        }
        isExact &= !row.isCorrupt();
        PrefixUsage after = PrefixUsage.of(key, next == null ? null : Summary.of(next));
        PrefixUsage change = after.minus(PrefixUsage.of(key, row.summary()));
        if (counts != null) {
            counts.add(key, change);
            sum = summed.test(row.slot()) ? sum.plus(change) : sum;
        }
        if (recount != null && recount.hasPassed(key)) {
            recount.found.add(key, change);
        } else if (recount != null) {
            recount.ahead.put(key, after);
        }
    }

    /** Whether the counts are missing or may be wrong, and no scan is running. */
    public boolean needsScan() {
        return !isExact && recount == null;
    }

    /** Prepares a scan, before its first page is requested. */
    public void beginScan() {
        recount = new Recount();
        isExact = true;
    }

    /** Adds the next page of the scan, before the following page is requested. The last page ends the scan. */
    public void scanned(IndexPage page) {
        Recount scan = Objects.requireNonNull(recount);
        scan.cursor = page.until();
        page.rows().stream().filter(row -> !scan.ahead.containsKey(row.key()))
                .forEach(row -> scan.found.add(row.key(), PrefixUsage.of(row.key(), row.summary())));
        scan.ahead.forEach((key, usage) -> scan.found.add(key, scan.hasPassed(key) ? usage : PrefixUsage.NONE));
        scan.ahead.clear();
        if (scan.cursor == null) {
            counts = scan.found;
            recount = null;
            sumOver(summed);
        }
    }

    /** Discards a scan that could not be completed. */
    public void abortScan() {
        recount = null;
        isExact = false;
    }

    /** Selects the slots of {@link #sum}. The predicate must not change its results. */
    public void sumOver(Predicate<Slot> slots) {
        summed = slots;
        if (counts != null) {
            sum = IntStream.range(0, space.count()).mapToObj(Slot::new).filter(slots).map(counts::of)
                    .reduce(PrefixUsage.NONE, PrefixUsage::plus);
        }
    }

    /** The usage of the selected slots; empty until the first scan has ended. */
    public Optional<PrefixUsage> sum() {
        return counts == null ? Optional.empty() : Optional.of(sum);
    }
}
