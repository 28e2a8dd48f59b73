package io.kadmos.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.storage.BodyTable;

/**
 * Reclaims the disk space of deleted and overwritten values in RocksDB's blob files, on its own thread.
 *
 * <p>The problem: RocksDB frees blobs only during compaction, and schedules compaction by the size of its tables. A
 * table refers to a 1 MiB blob with about 100 bytes, so deleting gigabytes triggers nothing. RocksDB's own blob garbage
 * collection has the opposite fault: every compaction of those small tables would rewrite a fixed share of all blob
 * files, whether or not they hold garbage. It is therefore off, except during the second step below.
 *
 * <p>The approach has two steps. After the body table has changed, a pass compacts the references. That is cheap, tells
 * RocksDB which blobs are garbage, and deletes every file that holds nothing else. If the remaining garbage exceeds a
 * fifth of the database, further passes move the live blobs out of the oldest files, until it is below a tenth. Each
 * pass moves a limited amount, because flushed memtables cannot be compacted meanwhile. Thread-safe.
 */
final class BlobCollector implements AutoCloseable {

    /** The pause between passes, unless garbage is being moved out or a pass is slow. */
    static final Duration INTERVAL = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(BlobCollector.class);
    private static final double START_SHARE = 0.2;
    /** The share of garbage at which a nearly full volume starts moving blobs. */
    private static final double URGENT_SHARE = 0.02;
    /** Less garbage is not worth a pass. */
    private static final long LEAST_GARBAGE_BYTES = 1 << 20;
    /** A few seconds of work, during which too few memtables are flushed to stall writes. */
    private static final long STEP_BYTES = 256 << 20;
    /** Tables up to this size are compacted entirely, which also finds large rows of format 1 that were replaced. */
    private static final long SMALL_TABLES_BYTES = 32 << 20;
    /** After compacting references, the thread rests at least this many times as long as that took. */
    private static final int REST = 20;

    private final RocksDB database;
    private final Path path;
    private final Runnable changed;
    private final CompactRangeOptions compaction = new CompactRangeOptions().setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final ScheduledExecutorService thread = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("disk-blobs").factory());
    /** True at first, because the previous process may have stopped before its last pass. */
    private final AtomicBoolean hasChanges = new AtomicBoolean(true);
    private volatile boolean isUrgent;
    private boolean isMoving;

    /** {@code changed} runs after every pass that may have changed the size of the database. */
    BlobCollector(RocksDB database, Path path, Runnable changed) {
        this.database = database;
        this.path = path;
        this.changed = changed;
    }

    /** Starts the passes. Must be called at most once. */
    void start() {
        schedule(INTERVAL);
    }

    /** Records that a committed batch has changed the body table. */
    void bodiesChanged() {
        hasChanges.set(true);
    }

    /** Lowers the share of garbage that is tolerated, until the next pass has finished with it. */
    void volumeIsFull() {
        isUrgent = true;
    }

    private synchronized void schedule(Duration pause) {
        if (!thread.isShutdown()) {
            var _ = thread.schedule(this::run, pause.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void run() {
        long beganNanos = System.nanoTime();
        boolean continues = false;
        try {
            continues = pass();
        } catch (RocksDBException | IOException | RuntimeException e) { // top-level handler of this thread
            hasChanges.set(true);
            if (!thread.isShutdown()) {
                LOG.warn("cannot reclaim disk space from deleted values yet: {}", e.toString());
            }
        }
        Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
        Duration rest = took.multipliedBy(REST);
        schedule(continues ? took : rest.compareTo(INTERVAL) > 0 ? rest : INTERVAL);
    }

    /** Runs one pass on the calling thread. Returns whether more blobs must be moved. */
    boolean pass() throws RocksDBException, IOException {
        if (!isMoving && hasChanges.getAndSet(false)) {
            boolean isSmall = property("live-sst-files-size") <= SMALL_TABLES_BYTES;
            database.compactRange(database.getDefaultColumnFamily(), isSmall ? null : BodyTable.firstKey(),
                    isSmall ? null : BodyTable.endKey(), compaction);
            changed.run();
        }
        double share = isUrgent ? URGENT_SHARE : START_SHARE;
        long garbage = property("live-blob-file-garbage-size");
        long total = property("live-blob-file-size") + property("live-sst-files-size");
        boolean wasMoving = isMoving;
        isMoving = false; // stays false if the step fails
        if (garbage >= LEAST_GARBAGE_BYTES && garbage > total * (wasMoving ? share / 2 : share)) {
            isMoving = moveOldest();
        }
        isUrgent &= isMoving;
        return isMoving;
    }

    /** Moves the live blobs of the oldest files to new ones. Returns false if the volume has no space for that. */
    private boolean moveOldest() throws RocksDBException, IOException {
        long budget = Math.min(Math.max(STEP_BYTES, property("live-sst-files-size")),
                Files.getFileStore(path).getUsableSpace() / 2);
        List<Long> sizes = blobFileSizes();
        int files = 0;
        for (long bytes = 0; files < sizes.size() && bytes + sizes.get(files) <= budget; files++) {
            bytes += sizes.get(files);
        }
        if (files == 0) {
            return false;
        }
        collectDuringCompaction(Math.min(1, (files + 0.5) / sizes.size()));
        try {
            database.compactRange(database.getDefaultColumnFamily(), null, null, compaction);
        } finally {
            collectDuringCompaction(0);
        }
        changed.run();
        return true;
    }

    /** Makes every compaction move the live blobs of the oldest files, which are this share of all blob files. */
    private void collectDuringCompaction(double share) throws RocksDBException {
        database.setOptions(MutableColumnFamilyOptions.builder().setEnableBlobGarbageCollection(share > 0)
                .setBlobGarbageCollectionAgeCutoff(share).build());
    }

    /** The sizes of the blob files, oldest first. A file that has just been deleted counts as empty. */
    private List<Long> blobFileSizes() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.matches("[0-9]+\\.blob"))
                    .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                    .map(name -> path.resolve(name).toFile().length()).toList();
        }
    }

    private long property(String name) throws RocksDBException {
        return database.getLongProperty("rocksdb." + name);
    }

    /** Aborts a running pass and waits for the thread. */
    @Override
    public void close() {
        synchronized (this) {
            thread.shutdownNow();
        }
        compaction.setCanceled(true);
        thread.close();
        compaction.close();
    }
}
