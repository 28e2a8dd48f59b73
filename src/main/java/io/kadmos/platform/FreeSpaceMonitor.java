package io.kadmos.platform;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether the volume has space for the database to grow. It has none above the high watermark, or if less is
 * free than the database needs for its log, memtable flushes and compaction, which temporarily doubles the tables
 * involved. Without that reserve the database could not even delete. Bytes written since the last check count too, so a
 * burst cannot slip through between checks.
 *
 * <p>{@link #isShort} and {@link #written} are cheap and run on the loop; a check may block and runs on an executor.
 */
final class FreeSpaceMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpaceMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** Data is written twice: to the log, and later to a table. */
    private static final int COPIES = 2;

    /** The next reclaim waits this many times the last one's duration, so a full volume does not keep the disk busy. */
    private static final int RECLAIM_REST = 20;

    private final Path path;
    private final double share;
    private final RocksStore store;
    private final Executor executor;
    private long checkedNanos;
    private long writtenBytes;
    /** The earliest time of the next reclaim. Executor thread only. */
    private long reclaimAtNanos = System.nanoTime();
    private volatile Check latest = new Check(0, Long.MAX_VALUE);

    /**
     * The result of a check.
     *
     * @param writtenBytes the bytes written before the check began
     * @param freeBytes the bytes that may still be written
     */
    private record Check(long writtenBytes, long freeBytes) {}

    /** Monitors the volume of a directory, of which at most the given share may be used. */
    FreeSpaceMonitor(Path path, double share, RocksStore store, Executor executor) {
        this.path = path;
        this.share = share;
        this.store = store;
        this.executor = executor;
        this.checkedNanos = System.nanoTime() - INTERVAL.toNanos();
    }

    /** Records bytes that are queued for the disk. */
    void written(int bytes) {
        writtenBytes += bytes;
    }

    /** Whether the database must not grow. Starts another check when one is due. */
    boolean isShort() {
        long now = System.nanoTime();
        long since = (writtenBytes - latest.writtenBytes()) * COPIES;
        boolean isDue = now - checkedNanos >= INTERVAL.toNanos()
                || (since > latest.freeBytes() / 4 && now - checkedNanos >= INTERVAL.toNanos() / 50);
        if (isDue) {
            checkedNanos = now;
            long before = writtenBytes;
            executor.execute(() -> check(before));
        }
        return since >= latest.freeBytes();
    }

    private void check(long before) {
        try {
            FileStore volume = Files.getFileStore(path);
            long usable = volume.getUsableSpace();
            long aboveMark = (long) (volume.getTotalSpace() * (1 - share));
            latest = new Check(before, Math.max(0, usable - Math.max(aboveMark, store.workingBytes())));
            if (latest.freeBytes() == 0 && System.nanoTime() - reclaimAtNanos >= 0) {
                long began = System.nanoTime();
                store.reclaim();
                long ended = System.nanoTime();
                reclaimAtNanos = ended + RECLAIM_REST * (ended - began);
            }
        } catch (IOException e) {
            LOG.warn("cannot determine the free space on the volume of {}: {}", path, e.getMessage());
        }
    }
}
