package io.kadmos.service.policy;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;

/**
 * Shrinks a history once, to 90% of its size. Deleting the oldest copy of the largest key again and again would cut all
 * large keys down to one level, so the trim computes that level from one listing. The copy of each key's last earlier
 * value stays. Deletion records count toward their key, and go with its copies. One record of the trim replaces them
 * (protocol.md P5). Any other key stays. Several nodes may trim at once. Not thread-safe;
 * blocks.
 */
final class HistoryTrim {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryTrim.class);
    private static final double TARGET = 0.9;
    private static final int PAGE = 1_000;
    private static final int CONCURRENT_DELETES = 64;
    /** Bounds the memory. If so many keys do not free enough, the next trim takes the next ones. */
    private static final int MAX_KEYS = 10_000;
    /** The copies of one key are cut at one of this many points. */
    private static final int CUTS = 1_024;
    private static final Pattern COPY = Pattern.compile(".*/[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z-[0-9a-f]{32}");

    private final KeyOperations store;
    private final Policy policy;
    private final Policy.History history;
    private final PriorityQueue<Copies> largest = new PriorityQueue<>(Comparator.comparingLong(Copies::bytes));
    private long keys;
    private long totalBytes;
    private long deletableBytes;

    /** How many keys the history had, and how many of its bytes no trim could delete. */
    record Result(long keys, long undeletableBytes) {

        static final Result NONE = new Result(0, 0);
    }

    /** The copies and deletion records of one key, and the bytes of them that must stay. */
    private record Copies(String folder, long bytes, long stayingBytes) {

        long freedAt(long level) {
            return Math.max(0, bytes - Math.max(level, stayingBytes));
        }
    }

    /** Adds up the folder of a key, whose copies are listed before its deletion records. */
    private static final class Sum {

        private final String folder;
        private String newestCopy = "";
        private long bytes;
        private long stayingBytes;
        private boolean hasEarlierRecord;

        Sum(String folder) {
            this.folder = folder;
        }

        void addCopy(Found copy) {
            newestCopy = versionIn(copy.name());
            bytes += size(copy);
            stayingBytes = size(copy);
        }

        void addRecord(Found record) {
            boolean isEarlier = versionIn(record.name()).compareTo(newestCopy) < 0;
            bytes += size(record);
            if (!isEarlier) {
                stayingBytes += size(record);
            } else if (!hasEarlierRecord) {
                stayingBytes += sizeOfTrimRecord(record);
            }
            hasEarlierRecord |= isEarlier;
        }
    }

    /** By how much a key has shrunk since it was measured, and whether the copy before its newest had to stay. */
    private record Shrunk(long bytes, boolean keepsTwo) {}

    HistoryTrim(KeyOperations store, Policy policy) {
        this.store = store;
        this.policy = policy;
        this.history = Objects.requireNonNull(policy.history());
    }

    /**
     * Shrinks the history if it is too large.
     *
     * @throws Problem if a listing or a delete fails
     */
    Result run() {
        measure();
        long excess = totalBytes > history.maxBytes() ? totalBytes - (long) (TARGET * (double) history.maxBytes()) : 0;
        int candidates;
        do { // if a key keeps more than its newest copy, the other keys need a lower level
            candidates = largest.size();
            excess -= shrinkAll(excess);
        } while (excess > 0 && largest.size() < candidates);
        return new Result(keys, totalBytes - deletableBytes);
    }

    /** Cuts the largest keys down to one level, and returns the bytes freed. Keys that keep two copies drop out. */
    private long shrinkAll(long excess) {
        long level = level(excess);
        long freed = 0;
        List<Copies> keysBySize = largest.stream().sorted(Comparator.comparingLong(Copies::bytes).reversed()).toList();
        largest.clear();
        for (Copies each : keysBySize) {
            Shrunk shrunk = freed < excess && each.freedAt(level) > 0
                    ? shrink(each, Math.max(level, each.bytes - (excess - freed)))
                    : new Shrunk(0, false);
            freed += shrunk.bytes;
            if (!shrunk.keepsTwo) {
                largest.add(new Copies(each.folder, each.bytes - shrunk.bytes, each.stayingBytes));
            }
        }
        return freed;
    }

    /** Keys arrive in order, so the copies of a key are complete when the listing has left their folder. */
    private void measure() {
        Deque<Sum> open = new ArrayDeque<>();
        list(KeyRange.of(history.prefix(), "")).forEachOrdered(entry -> {
            keys++;
            totalBytes += size(entry);
            while (!open.isEmpty() && !entry.name().startsWith(open.peek().folder)) {
                add(open.pop());
            }
            boolean isCopy = COPY.matcher(entry.name()).matches();
            if (isCopy || DeletionRecord.isName(entry.name())) {
                String folder = entry.name().substring(0, entry.name().lastIndexOf('/') + 1);
                if (open.isEmpty() || !open.peek().folder.equals(folder)) {
                    open.push(new Sum(folder));
                }
                if (isCopy) {
                    open.element().addCopy(entry);
                } else {
                    open.element().addRecord(entry);
                }
            }
        });
        open.forEach(this::add);
    }

    private void add(Sum sum) {
        Copies copies = new Copies(sum.folder, sum.bytes, sum.stayingBytes);
        deletableBytes += copies.freedAt(0);
        if (copies.freedAt(0) > 0 && largest.add(copies) && largest.size() > MAX_KEYS) {
            largest.remove();
        }
    }

    /** The highest limit per key at which trimming frees {@code excess} bytes, or 0. */
    private long level(long excess) {
        long low = 0;
        for (long high = totalBytes; low < high;) {
            long middle = high - (high - low) / 2;
            if (largest.stream().mapToLong(each -> each.freedAt(middle)).sum() >= excess) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * Deletes the oldest copies of a key until at most {@code kept} bytes remain. It measures the key again, because
     * another node may have shrunk it already.
     */
    private Shrunk shrink(Copies measured, long kept) {
        NavigableMap<Long, String> cuts = new TreeMap<>(); // by the bytes of all older copies
        long bytes = 0;
        Map.Entry<Long, String> newest = Map.entry(0L, "");
        Map.Entry<Long, String> previous = newest;
        Iterator<Found> records = recordsIn(measured.folder).iterator();
        Found record = records.hasNext() ? records.next() : null;
        long stayingRecord = 0;
        for (Iterator<Found> copies = copiesIn(measured.folder).iterator(); copies.hasNext();) {
            Found copy = copies.next();
            while (record != null && versionIn(record.name()).compareTo(versionIn(copy.name())) < 0) {
                bytes += stayingRecord + size(record) - sizeOfTrimRecord(record);
                stayingRecord = sizeOfTrimRecord(record);
                record = records.hasNext() ? records.next() : null;
            }
            previous = newest;
            newest = Map.entry(bytes, copy.name());
            if (cuts.isEmpty() || bytes - cuts.lastKey() >= Math.max(measured.bytes, bytes) / CUTS) {
                cuts.put(bytes, copy.name());
            }
            bytes += size(copy);
        }
        bytes += stayingRecord;
        for (; record != null; record = records.hasNext() ? records.next() : null) {
            bytes += size(record);
        }
        Map.Entry<Long, String> wanted = Objects.requireNonNullElse(cuts.ceilingEntry(bytes - kept), newest);
        Map.Entry<Long, String> cut = wanted.equals(newest) && mayBeCurrent(measured.folder, newest.getValue())
                ? previous
                : wanted;
        deletableBytes -= wanted.getKey() - cut.getKey();
        deleteBefore(measured.folder, cut.getValue());
        return new Shrunk(cut.getKey() + Math.max(0, measured.bytes - bytes), !cut.equals(wanted));
    }

    /**
     * Deletes what is older than a copy. If the key may have been deleted in that time, a later creation could pass for
     * its first, so the trim is recorded beforehand. So it is for a key that could pass for the marker of a folder.
     */
    private void deleteBefore(String folder, String oldestKept) {
        String version = versionIn(oldestKept);
        Predicate<Found> isOlder = entry -> versionIn(entry.name()).compareTo(version) < 0;
        if (recordsIn(folder).limit(1).anyMatch(isOlder)
                || (folder.endsWith("//") && copiesIn(folder).limit(1).anyMatch(isOlder))
                || copiesIn(folder).takeWhile(copy -> copy.name().compareTo(oldestKept) <= 0)
                        .gather(Gatherers.windowSliding(2))
                        .anyMatch(pair -> pair.size() == 2 && !isLinked(pair.getFirst(), pair.getLast()))) {
            DeletionRecord.write(store, history, folder,
                    new KeyWrite(Version.parse(version).orElseThrow(), null, true), "");
        }
        deleteAll(copiesIn(folder).takeWhile(isOlder));
        deleteAll(recordsIn(folder).takeWhile(isOlder));
    }

    private void deleteAll(Stream<Found> entries) {
        entries.gather(Gatherers.mapConcurrent(CONCURRENT_DELETES, this::delete)).forEach(outcome -> {
            if (outcome instanceof NotApplied(var reason)) {
                throw Outcomes.notApplied(reason);
            }
        });
    }

    /** The version at the end of the name of a copy or a deletion record. */
    private static String versionIn(String name) {
        return name.substring(name.lastIndexOf('-') + 1);
    }

    private static boolean isLinked(Found earlier, Found later) {
        String link = Marks.parse(later.contentType()).previous();
        return link != null && versionIn(earlier.name()).startsWith(link);
    }

    /** A write that fails after it has stored its copy leaves a copy of the current value. */
    private boolean mayBeCurrent(String folder, String copy) {
        return ValueHistory.keyOf(policy, folder).map(key -> {
            try (var current = store.read(Requester.NODE, key, Consistency.LINEARIZABLE)) {
                return current.get().filter(value -> copy.endsWith(value.version().text())).isPresent();
            } catch (Problem problem) { // one corrupt value must not stop the trim of all other keys
                LOG.debug("keeping two copies of a key that cannot be read: {}", problem.getMessage());
                return true;
            }
        }).orElse(false);
    }

    private WriteOutcome delete(Found copy) {
        return store.begin(new ClientWrite(Requester.NODE, copy.key(), ClientWrite.Kind.DELETE, WriteOptions.NONE,
                new ClientWrite.Delete()))
                .await();
    }

    private Stream<Found> copiesIn(String folder) {
        return list(KeyRange.of(folder, "/")).filter(entry -> COPY.matcher(entry.name()).matches());
    }

    private Stream<Found> recordsIn(String folder) {
        return list(KeyRange.of(DeletionRecord.prefixIn(folder), "/"))
                .filter(entry -> DeletionRecord.isName(entry.name()));
    }

    private Stream<Found> list(KeyRange range) {
        return Stream.iterate(Optional.of(page(range)), Optional::isPresent,
                page -> page.map(RangePage::next).map(next -> page(range.after(next))))
                .flatMap(page -> page.orElseThrow().entries().stream()).filter(Found.class::isInstance)
                .map(Found.class::cast);
    }

    private RangePage page(KeyRange range) {
        try (Reserved<RangePage> page = store.listings().list(Requester.NODE, new KeyRanges(List.of(range)), PAGE,
                ListingDetail.METADATA)) {
            return page.get();
        }
    }

    /** The empty record that replaces those of a key, which have a value if that key is long. */
    private static long sizeOfTrimRecord(Found replaced) {
        return PrefixUsage.bytesOf(replaced.key(), 0);
    }

    private static long size(Found entry) {
        return PrefixUsage.bytesOf(entry.key(), entry.bytes());
    }
}
