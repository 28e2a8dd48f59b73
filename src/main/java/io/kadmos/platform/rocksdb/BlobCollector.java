package io.kadmos.platform.rocksdb;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import io.kadmos.dht.storage.BodyTable;
import io.kadmos.platform.rocksdb.BlobReferences.Reference;

/**
 * Reclaims the disk space of deleted and overwritten values in RocksDB's blob files.
 *
 * <p>The problem: RocksDB frees blobs only during compaction, and schedules compaction by the size of its tables. A
 * table refers to a 1 MiB blob with about 100 bytes, so deleting gigabytes triggers nothing. RocksDB's own blob garbage
 * collection rewrites the oldest files whether or not they hold garbage, and stops the database at the first corrupt
 * blob. It is therefore off.
 *
 * <p>The approach: a pass compacts the references, which deletes every file without a live value. It then chooses the
 * files with the largest share of garbage, and writes their live values again as ordinary writes, which empties those
 * files too. The work is thus proportional to the garbage, and a corrupt blob keeps only its own file.
 *
 * <p>{@link DiskMaintenance} runs the passes on one thread. The other methods are thread-safe.
 */
final class BlobCollector implements AutoCloseable {

    /** A file with this share of garbage is always emptied, because that frees at least as much as it writes. */
    private static final double CHEAP_SHARE = 0.5;
    /** While the whole database has more garbage than this share, files with more than this share are emptied. */
    private static final double TOLERATED_SHARE = 0.18;
    /** The least share of garbage for which a file is emptied when space is short. */
    private static final double URGENT_SHARE = 0.05;
    /** Less garbage is not worth moving values. */
    private static final long MIN_GARBAGE_BYTES = 1 << 20;
    /** Limits what a pass writes before it frees anything, and the keys that it holds in memory. */
    private static final long STEP_BYTES = 64 << 20;
    private static final int STEP_VALUES = 16_384;
    /** Clients' writes wait while a group of values is moved. */
    private static final long GROUP_BYTES = 2 << 20;
    private static final int GROUP_VALUES = 128;
    private static final int FILE_HEADER_AND_FOOTER_BYTES = 62;
    /** Tables up to this size are compacted entirely, which also finds large rows of format 1 that were replaced. */
    private static final long SMALL_TABLES_BYTES = 32 << 20;
    private static final byte[] FIRST_KEY = {0};
    private static final byte[] END_KEY = {-1};

    private final RocksDB database;
    private final Path path;
    private final BlobReferences references;
    private final CompactRangeOptions compaction = new CompactRangeOptions().setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    /** The size of the values that were replaced since the latest compaction of the references. */
    private final AtomicLong replacedBytes = new AtomicLong();
    private final AtomicInteger snapshots = new AtomicInteger();
    /** The size of the values that were replaced while a snapshot was open. */
    private final AtomicLong keptBytes = new AtomicLong();
    private volatile long garbageBytes;
    /** The part of the garbage that is spread too thinly to be freed. */
    private volatile long residueBytes;
    /** Whether the next pass covers all tables: large rows of format 1 refer to blobs from outside the body table. */
    private boolean coversAllTables;

    BlobCollector(RocksDB database, Options options, Path path) {
        this.database = database;
        this.path = path;
        this.references = new BlobReferences(database, options);
    }

    /** The result of a pass. */
    enum Result {
        /** No file is worth emptying. */
        DONE,
        /** Another pass may free more. */
        MORE,
        /** None of the chosen files could be emptied. */
        STUCK
    }

    /** Writes the current values of keys again, in order with all other writes. Skips unreadable values. */
    @FunctionalInterface
    interface Rewriter {

        void rewrite(List<byte[]> keys) throws RocksDBException, InterruptedException;
    }

    private record BlobFile(long number, long bytes, long liveBytes, long liveValues) {

        double garbageShare() {
            return bytes == 0 ? 0 : 1 - (double) (liveBytes + FILE_HEADER_AND_FOOTER_BYTES) / bytes;
        }
    }

    /** Records that committed batches have replaced or deleted values of this size. */
    void replaced(long bytes) {
        replacedBytes.addAndGet(bytes);
        if (snapshots.get() > 0) {
            keptBytes.addAndGet(bytes);
        }
    }

    /** A snapshot keeps the values that are replaced from now on. */
    void snapshotTaken() {
        snapshots.incrementAndGet();
    }

    /** Counts the values that a snapshot may have kept as replaced again, so that another pass frees them. */
    void snapshotReleased() {
        long kept = snapshots.decrementAndGet() == 0 ? keptBytes.getAndSet(0) : keptBytes.get();
        // Earlier garbage may have waited for the snapshot too.
        replacedBytes.accumulateAndGet(Math.max(kept, garbageBytes > residueBytes ? 1 : 0), Math::max);
    }

    /** The size of the replaced values that no pass has seen yet. */
    long replacedBytes() {
        return replacedBytes.get();
    }

    /** About how many bytes passes would free if space were short. */
    long reclaimableBytes() {
        return replacedBytes.get() + Math.max(0, garbageBytes - residueBytes);
    }

    /** Runs one pass. {@code isShort} says whether space is so short that thinly spread garbage must be freed too. */
    Result pass(BooleanSupplier isShort, Rewriter rewriter) throws RocksDBException, InterruptedException {
        compactReferences();
        long total = property("live-blob-file-size") + property("live-sst-files-size");
        boolean isUrgent = isShort.getAsBoolean();
        boolean isExcessive = garbageBytes > total * TOLERATED_SHARE;
        if (garbageBytes < MIN_GARBAGE_BYTES) {
            return done(garbageBytes);
        }
        if (snapshots.get() > 0) { // the snapshot would keep both the old and the moved values
            return done(Math.min(residueBytes, garbageBytes));
        }
        double usualShare = isExcessive ? TOLERATED_SHARE : CHEAP_SHARE;
        Set<Long> chosen = choose(isUrgent ? URGENT_SHARE : usualShare);
        if (chosen.isEmpty()) {
            if (!coversAllTables && (isExcessive || (isUrgent && garbageBytes > total * URGENT_SHARE))) {
                coversAllTables = true;
                return Result.MORE;
            }
            return done(isUrgent ? garbageBytes : Math.min(residueBytes, garbageBytes));
        }
        move(chosen, rewriter);
        compactReferences();
        long remaining = chosen.stream().filter(number -> file(number).exists()).count();
        boolean isStuck = coversAllTables && remaining == chosen.size() && snapshots.get() == 0;
        coversAllTables = remaining == chosen.size();
        residueBytes = 0;
        return isStuck ? Result.STUCK : Result.MORE;
    }

    private Result done(long residue) {
        residueBytes = residue;
        coversAllTables = false;
        return Result.DONE;
    }

    /** Compacts all tables, which frees the space of replaced rows. */
    void compactAllTables() throws RocksDBException {
        compact(FIRST_KEY, END_KEY);
    }

    private void compactReferences() throws RocksDBException {
        if (coversAllTables || property("live-sst-files-size") <= SMALL_TABLES_BYTES) {
            compactAllTables();
        } else {
            compact(BodyTable.firstKey(), BodyTable.endKey());
        }
    }

    private void compact(byte[] from, byte[] to) throws RocksDBException {
        long replaced = replacedBytes.get();
        database.compactRange(database.getDefaultColumnFamily(), from, to, compaction);
        garbageBytes = property("live-blob-file-garbage-size");
        replacedBytes.addAndGet(-replaced);
    }

    /** The files with the most garbage, as many as one step can move, but at least one if any has this share. */
    private Set<Long> choose(double leastShare) throws RocksDBException {
        Map<Long, LongSummaryStatistics> live = new HashMap<>();
        forEachReference(each -> live.computeIfAbsent(each.file(), _ -> new LongSummaryStatistics())
                .accept(each.bytes()));
        List<BlobFile> candidates = live.entrySet().stream()
                .map(each -> new BlobFile(each.getKey(), file(each.getKey()).length(), each.getValue().getSum(),
                        each.getValue().getCount()))
                .filter(each -> each.garbageShare() >= leastShare)
                .sorted(Comparator.comparingDouble(BlobFile::garbageShare).reversed()).toList();
        long bytesLeft = Math.min(STEP_BYTES, (path.toFile().getUsableSpace() - RocksStore.LOG_BYTES) / 3);
        long valuesLeft = STEP_VALUES;
        Set<Long> chosen = new HashSet<>();
        for (BlobFile candidate : candidates) {
            bytesLeft -= candidate.liveBytes;
            valuesLeft -= candidate.liveValues;
            if (chosen.isEmpty() || (bytesLeft >= 0 && valuesLeft >= 0)) {
                chosen.add(candidate.number);
            }
        }
        return chosen;
    }

    /** Keeps the values of each file together, because values that were written together are often deleted together. */
    private void move(Set<Long> files, Rewriter rewriter) throws RocksDBException, InterruptedException {
        List<Reference> live = new ArrayList<>();
        forEachReference(each -> {
            if (files.contains(each.file())) {
                live.add(each);
            }
        });
        live.sort(Comparator.comparingLong(Reference::file));
        Iterator<Reference> remaining = live.iterator();
        // Without space for the log and a flush, moving values would block the deletes that free whole files.
        while (remaining.hasNext() && path.toFile().getUsableSpace() > RocksStore.LOG_BYTES / 2) {
            List<byte[]> group = new ArrayList<>();
            for (long bytes = 0; remaining.hasNext() && bytes < GROUP_BYTES && group.size() < GROUP_VALUES;) {
                Reference next = remaining.next();
                group.add(next.key());
                bytes += next.bytes();
            }
            rewriter.rewrite(group);
        }
    }

    private void forEachReference(Consumer<Reference> found) throws RocksDBException {
        references.forEach(coversAllTables ? FIRST_KEY : BodyTable.firstKey(),
                coversAllTables ? END_KEY : BodyTable.endKey(), found);
    }

    private File file(long number) {
        return path.resolve(String.format(Locale.ROOT, "%06d.blob", number)).toFile();
    }

    private long property(String name) throws RocksDBException {
        return database.getLongProperty("rocksdb." + name);
    }

    /** The options of a compaction that {@link #cancel} aborts. */
    CompactRangeOptions compactionOptions() {
        return compaction;
    }

    /** Aborts the running compaction and all later ones. */
    void cancel() {
        compaction.setCanceled(true);
    }

    @Override
    public void close() {
        compaction.close();
    }
}
