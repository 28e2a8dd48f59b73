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
import java.util.regex.Matcher;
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
 * value stays, and so does any key that is not named like a copy. Several nodes may trim at once. Not thread-safe;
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
    private static final Pattern COPY = Pattern.compile("(.*/)[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z-[0-9a-f]{32}");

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

    /** The copies of one key. */
    private record Copies(String folder, long bytes, long newestBytes) {

        long freedAt(long level) {
            return Math.max(0, bytes - Math.max(level, newestBytes));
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
                largest.add(new Copies(each.folder, each.bytes - shrunk.bytes, each.newestBytes));
            }
        }
        return freed;
    }

    /** Keys arrive in order, so the copies of a key are complete when the listing has left their folder. */
    private void measure() {
        Deque<Copies> open = new ArrayDeque<>();
        list(KeyRange.of(history.prefix(), "")).forEachOrdered(entry -> {
            keys++;
            totalBytes += size(entry);
            while (!open.isEmpty() && !entry.name().startsWith(open.peek().folder)) {
                add(open.pop());
            }
            Matcher copy = COPY.matcher(entry.name());
            if (copy.matches()) {
                long earlier = !open.isEmpty() && open.peek().folder.equals(copy.group(1)) ? open.pop().bytes : 0;
                open.push(new Copies(copy.group(1), earlier + size(entry), size(entry)));
            }
        });
        open.forEach(this::add);
    }

    private void add(Copies copies) {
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
        for (Iterator<Found> copies = copiesIn(measured.folder).iterator(); copies.hasNext();) {
            Found copy = copies.next();
            previous = newest;
            newest = Map.entry(bytes, copy.name());
            if (cuts.isEmpty() || bytes - cuts.lastKey() >= Math.max(measured.bytes, bytes) / CUTS) {
                cuts.put(bytes, copy.name());
            }
            bytes += size(copy);
        }
        Map.Entry<Long, String> wanted = Objects.requireNonNullElse(cuts.ceilingEntry(bytes - kept), newest);
        Map.Entry<Long, String> cut = wanted.equals(newest) && mayBeCurrent(measured.folder, newest.getValue())
                ? previous
                : wanted;
        deletableBytes -= wanted.getKey() - cut.getKey();
        recordEndBefore(measured.folder, cut.getValue());
        copiesIn(measured.folder).takeWhile(copy -> copy.name().compareTo(cut.getValue()) < 0)
                .gather(Gatherers.mapConcurrent(CONCURRENT_DELETES, this::delete)).forEach(outcome -> {
                    if (outcome instanceof NotApplied(var reason)) {
                        throw Outcomes.notApplied(reason);
                    }
                });
        return new Shrunk(cut.getKey() + Math.max(0, measured.bytes - bytes), !cut.equals(wanted));
    }

    /**
     * Ensures that the history still shows the deleted copies if the oldest remaining one created its key. The record
     * of the deletion before it does that, but a crash may have prevented that record (protocol.md P5).
     */
    private void recordEndBefore(String folder, String oldestKept) {
        String lastDeleted = "";
        Version creation = null;
        for (Iterator<Found> entries = list(KeyRange.of(folder, "/")).iterator(); entries.hasNext();) {
            Found entry = entries.next();
            String previous = Marks.parse(entry.contentType()).previous();
            if (DeletionRecord.isName(entry.name())) { // the records come after the copies
                lastDeleted = lastDeleted.equals(previous) ? "" : lastDeleted;
            } else if (COPY.matcher(entry.name()).matches() && entry.name().compareTo(oldestKept) < 0) {
                lastDeleted = KeyWrite.linkTo(versionOf(entry));
            } else if (entry.name().equals(oldestKept) && KeyWrite.CREATED.equals(previous)) {
                creation = versionOf(entry);
            }
        }
        if (creation != null && !lastDeleted.isEmpty()) {
            DeletionRecord.write(store, history, folder,
                    new KeyWrite(Version.undated(creation.hlc() - 1, creation.writer()), lastDeleted, true), "");
        }
    }

    private static Version versionOf(Found copy) {
        return Version.parse(copy.name().substring(copy.name().lastIndexOf('-') + 1)).orElseThrow();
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

    private static long size(Found entry) {
        return PrefixUsage.bytesOf(entry.key(), entry.bytes());
    }
}
