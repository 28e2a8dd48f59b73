package io.kadmos.platform.rocksdb;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.record.StorageReport;

/**
 * Decides when the database frees space, and runs that work on its own thread. The pauses grow with the time that the
 * work takes, and shrink as garbage accumulates or space runs out. A second thread measures the volume. Thread-safe.
 */
final class DiskMaintenance implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DiskMaintenance.class);
    private static final long TICK_MILLIS = 250;
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONG_PAUSE = Duration.ofSeconds(20);
    /** A pause lasts at least this many times as long as the work before it. */
    private static final int SHORT_REST = 4;
    private static final int LONG_REST = 20;
    /** A pass rewrites the newest tables, so it is worth running early only for at least as much garbage. */
    private static final long MIN_WORTHWHILE_BYTES = 8 << 20;
    private static final long MAX_WORTHWHILE_BYTES = 256 << 20;
    /** Larger tables are compacted continuously, and compacting all of them would take too long. */
    private static final long MAX_COMPACTED_BYTES = 1 << 30;
    /** An idle node takes a minute or more to write this many batch entries. */
    private static final int IDLE_EDITS = 200;
    private static final int TOLERATED_FAILURES = 3;

    private final RocksStore store;
    private final BlobCollector blobs;
    private final DiskWriter writer;
    private final FreeSpaceMonitor freeSpace;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2,
            Thread.ofPlatform().name("disk-upkeep-", 0).factory());
    private final long editsAtStart;
    private Run lastPass = Run.since(System.nanoTime());
    private Run lastCompaction = lastPass;
    private long editsAtLastCompaction;
    /** True at first, because the previous process may have stopped before its last pass. */
    private boolean hasMore = true;
    private volatile int failures;
    /** Null if the database cannot compact. It ends only if an error escapes. */
    private volatile @Nullable Future<?> collecting;

    DiskMaintenance(RocksStore store, DiskWriter writer, FreeSpaceMonitor freeSpace) {
        this.store = store;
        this.blobs = store.blobs();
        this.writer = writer;
        this.freeSpace = freeSpace;
        this.editsAtStart = store.durableEdits();
    }

    private record Run(long endedNanos, long tookNanos) {

        static Run since(long beganNanos) {
            long now = System.nanoTime();
            return new Run(now, now - beganNanos);
        }

        boolean hasRested(Duration atLeast, int factor) {
            return System.nanoTime() - endedNanos >= Math.max(atLeast.toNanos(), factor * tookNanos);
        }
    }

    /** Starts both threads. */
    void start() {
        var _ = threads.scheduleWithFixedDelay(() -> freeSpace.check(writer.isOutOfSpace()), TICK_MILLIS, TICK_MILLIS,
                TimeUnit.MILLISECONDS);
        if (store.canCompact()) {
            collecting = threads.scheduleWithFixedDelay(this::collect, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Whether the space of deleted values cannot be freed. */
    boolean isFailing() {
        Future<?> task = collecting;
        return failures > TOLERATED_FAILURES || task == null || task.isDone();
    }

    /** About how many bytes the database would free if space were short. */
    long reclaimableBytes() {
        return isFailing() ? 0 : Math.min(blobs.reclaimableBytes(), store.bytes());
    }

    private void collect() {
        // Moving values raises the write sequence number, which the node must record first (protocol.md B2).
        if (store.durableEdits() == editsAtStart) {
            return;
        }
        if (!freeSpace.hasInodesForFlush()) {
            return;
        }
        long beganNanos = System.nanoTime();
        try {
            store.measure();
            if (isCompactionDue()) {
                compactTables(beganNanos);
            } else if (isPassDue()) {
                pass(beganNanos);
            } else if (freeSpace.freeBytes() > 0 && store.indexCompaction().isDue(store.tablesBytes())) {
                store.indexCompaction().run();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RocksDBException | RuntimeException e) { // top-level handler of this thread
            failed(e.toString());
        }
    }

    private void compactTables(long beganNanos) throws RocksDBException {
        try {
            long edits = store.durableEdits();
            blobs.compactAllTables();
            editsAtLastCompaction = edits;
            store.measure();
            freeSpace.measure();
        } finally {
            lastCompaction = Run.since(beganNanos);
        }
    }

    private void pass(long beganNanos) throws RocksDBException, InterruptedException {
        try {
            BlobCollector.Result result = store.hasBlobs() || blobs.replacedBytes() > 0
                    ? blobs.pass(this::isShortNow, writer::rewrite)
                    : BlobCollector.Result.DONE;
            store.measure();
            freeSpace.measure();
            hasMore = result == BlobCollector.Result.MORE;
            if (result == BlobCollector.Result.STUCK) {
                failed("no blob file could be emptied, because values are unreadable or the volume has no space left");
            } else {
                failures = 0;
            }
        } finally {
            lastPass = Run.since(beganNanos);
        }
    }

    private void failed(String cause) {
        int count = failures + 1;
        failures = count;
        if (count == TOLERATED_FAILURES + 1 && !threads.isShutdown()) {
            LOG.warn("cannot reclaim disk space from deleted values yet: {}", cause);
        }
    }

    private boolean isCompactionDue() {
        long edits = store.durableEdits() - editsAtLastCompaction;
        return freeSpace.freeBytes() <= 0 && edits > 0 && store.tablesBytes() <= MAX_COMPACTED_BYTES
                && lastCompaction.hasRested(SHORT_PAUSE, edits > IDLE_EDITS ? 1 : LONG_REST);
    }

    private boolean isPassDue() {
        long replaced = blobs.replacedBytes();
        if (failures > 0) {
            return lastPass.hasRested(isFailing() && replaced == 0 ? LONG_PAUSE : SHORT_PAUSE, SHORT_REST);
        }
        if (isShort()) {
            return true;
        }
        if (hasMore) {
            return lastPass.hasRested(Duration.ZERO, 1);
        }
        return replaced >= Math.clamp(store.tablesBytes(), MIN_WORTHWHILE_BYTES, MAX_WORTHWHILE_BYTES)
                ? lastPass.hasRested(SHORT_PAUSE, SHORT_REST)
                : replaced > 0 && lastPass.hasRested(LONG_PAUSE, LONG_REST);
    }

    private boolean isShortNow() {
        freeSpace.measure();
        return isShort();
    }

    private boolean isShort() {
        return new StorageReport(store.bytes(), blobs.reclaimableBytes(), Math.max(0, freeSpace.freeBytes()))
                .isShort();
    }

    /** Aborts the running work and waits for the threads. */
    @Override
    public void close() {
        threads.shutdownNow();
        blobs.cancel();
        threads.close();
    }
}
