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
 * Whether the volume of a database has room for it to grow. It has none above the high-water mark, nor where less is
 * free than the database needs to work: for its log, for its tables on their way from memory, and for merging tables,
 * which takes their place twice for a while. Without that reserve the database could not even delete. What was written
 * since the last look counts as well, so a burst does not slip through between two looks.
 *
 * <p>{@link #isShort} and {@link #written} are cheap and run on the loop; a look may block, and runs on an executor.
 */
final class FreeSpaceMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpaceMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** What is written goes to the log, and later to a table. */
    private static final int COPIES = 2;

    /** How many times as long as it took the next reclaiming waits: a full volume must not keep the disk busy. */
    private static final int RECLAIM_REST = 20;

    private final Path path;
    private final double share;
    private final RocksStore store;
    private final Executor executor;
    private long lookedNanos;
    private long writtenBytes;
    /** When deleted values may be looked for again; of the executor's thread. */
    private long reclaimAtNanos = System.nanoTime();
    private volatile Look latest = new Look(0, Long.MAX_VALUE);

    /**
     * What a look found.
     *
     * @param writtenBytes how much had been written when it began
     * @param freeBytes how much more may be written
     */
    private record Look(long writtenBytes, long freeBytes) {}

    /** The room for a database on the volume of its directory, up to a share of the volume. */
    FreeSpaceMonitor(Path path, double share, RocksStore store, Executor executor) {
        this.path = path;
        this.share = share;
        this.store = store;
        this.executor = executor;
        this.lookedNanos = System.nanoTime() - INTERVAL.toNanos();
    }

    /** Takes note of what is on its way to the disk. */
    void written(int bytes) {
        writtenBytes += bytes;
    }

    /** Whether the database should not grow; starts another look when one is due. */
    boolean isShort() {
        long now = System.nanoTime();
        long since = (writtenBytes - latest.writtenBytes()) * COPIES;
        boolean isDue = now - lookedNanos >= INTERVAL.toNanos()
                || (since > latest.freeBytes() / 4 && now - lookedNanos >= INTERVAL.toNanos() / 50);
        if (isDue) {
            lookedNanos = now;
            long before = writtenBytes;
            executor.execute(() -> look(before));
        }
        return since >= latest.freeBytes();
    }

    private void look(long before) {
        try {
            FileStore volume = Files.getFileStore(path);
            long usable = volume.getUsableSpace();
            long aboveMark = (long) (volume.getTotalSpace() * (1 - share));
            latest = new Look(before, Math.max(0, usable - Math.max(aboveMark, store.workingBytes())));
            if (latest.freeBytes() == 0 && System.nanoTime() - reclaimAtNanos >= 0) {
                long began = System.nanoTime();
                store.reclaim();
                long ended = System.nanoTime();
                reclaimAtNanos = ended + RECLAIM_REST * (ended - began);
            }
        } catch (IOException e) {
            LOG.warn("cannot tell how full the volume of {} is: {}", path, e.getMessage());
        }
    }
}
