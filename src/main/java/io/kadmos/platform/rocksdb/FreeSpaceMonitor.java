package io.kadmos.platform.rocksdb;

import java.io.File;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.record.Body;

/**
 * Measures how much the database may still grow (protocol.md S1). There are two limits. Clients' writes are rejected at
 * the high watermark. Records from other nodes are rejected at the reserve, which the database needs for its log,
 * memtable flushes and compaction, and without which it could not even delete. On a small volume the first limit is
 * lowered, so that writes in flight fit between the two. The {@link Ballast} counts as space above the watermark.
 *
 * <p>A volume can also run out of inodes, because each large value takes one. They have a reserve too. Each free inode
 * beyond it counts as space for one more record, so the rest of the node deals only with bytes.
 *
 * <p>Thread-safe. Only the methods that measure block.
 */
final class FreeSpaceMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpaceMonitor.class);
    /** The least distance between the two limits is this fraction of the volume, up to a maximum. */
    private static final int MARGIN_FRACTION = 16;
    private static final long MAX_MARGIN_BYTES = 128 << 20;
    /** The ballast is not freed at once, because a program that is still filling the volume would take that too. */
    private static final int CHECKS_BEFORE_RELEASE = 3;
    /** For the new files of a flush and a compaction, or of a start. */
    private static final int RESERVED_INODES = 32;
    /** A flush creates a log, a table and a blob file. */
    private static final int INODES_OF_A_FLUSH = 3;
    private static final long BYTES_PER_INODE = Body.MAX_VALUE_BYTES;

    private final File volume;
    private final double share;
    private final RocksStore store;
    private final Ballast ballast;
    private final SettledSpace settled = new SettledSpace();
    private volatile long freeBytes;
    private volatile long bytesUntilReserve;
    private volatile long bytesForRewrites;
    private volatile long freeInodes;
    private boolean hasWarned;
    private int checksWithoutSpace;

    /** Monitors the volume of a directory, of which at most the given share may be used. */
    FreeSpaceMonitor(Path path, double share, RocksStore store, Ballast ballast) {
        this.volume = path.toFile();
        this.share = share;
        this.store = store;
        this.ballast = ballast;
        measure();
    }

    /** How many more bytes clients may write; negative if the volume is above that limit. */
    long freeBytes() {
        return freeBytes;
    }

    /** How many more bytes fit before the reserve. */
    long bytesUntilReserve() {
        return bytesUntilReserve;
    }

    long bytesForRewrites() {
        return hasInodesForFlush() ? bytesForRewrites : 0;
    }

    /** Whether a value may get its own file. Otherwise writes in flight could take the reserved inodes. */
    boolean hasInodesForValues() {
        return freeInodes > RESERVED_INODES;
    }

    /** Whether the database could flush. It must not try otherwise; see {@link RocksStore#isOutOfSpace}. */
    boolean hasInodesForFlush() {
        return freeInodes >= INODES_OF_A_FLUSH;
    }

    /** Measures the volume after this many more bytes were committed. */
    synchronized void measureAfter(long writtenBytes) {
        settled.written(writtenBytes);
        measure();
    }

    /** Measures the volume again. */
    synchronized void measure() {
        long total = volume.getTotalSpace();
        long usable = volume.getUsableSpace() - ballast.missingBytes();
        long untilReserve = usable - store.workingBytes();
        long untilWatermark = usable + ballast.wantedBytes() - (long) (total * (1 - share));
        long untilFull = Math.min(untilWatermark, untilReserve - margin(total));

        Inodes inodes = Inodes.of(volume.toPath());
        long untilInodeReserve = (inodes.free() - ballast.missingInodes() - RESERVED_INODES) * BYTES_PER_INODE;
        long untilFullOfFiles = untilInodeReserve - margin(inodes.total() * BYTES_PER_INODE);
        warnOnce(inodes, untilFullOfFiles <= 0);

        long untilAnyReserve = Math.min(untilReserve, untilInodeReserve);
        freeInodes = inodes.free();
        bytesUntilReserve = Math.max(0, untilAnyReserve);
        // Deletes keep half of the log's space, and that of a compaction unless another program has already taken it.
        bytesForRewrites = ballast.missingBytes() > 0
                ? usable + ballast.missingBytes() - RocksStore.LOG_BYTES / 2
                : untilReserve + RocksStore.LOG_BYTES / 2;
        freeBytes = Math.min(untilAnyReserve,
                Math.min(untilFullOfFiles, settled.estimate(untilFull, System.nanoTime())));
    }

    private static long margin(long totalBytes) {
        return Math.min(totalBytes / MARGIN_FRACTION, MAX_MARGIN_BYTES);
    }

    /** Nothing else shows an operator why a volume with free bytes is reported as full. */
    private void warnOnce(Inodes inodes, boolean isFull) {
        if (isFull && !hasWarned) {
            LOG.warn("the volume of {} has only {} free inodes of {}, so it counts as full; delete large values, remove"
                    + " other programs' files or use a volume with more inodes", volume, inodes.free(), inodes.total());
        }
        // The count swings around the limit while the node is full, so the warning is repeated only after a recovery.
        hasWarned = isFull || (hasWarned && freeBytes < RESERVED_INODES * BYTES_PER_INODE);
    }

    /** Measures the volume, and frees or restores the ballast. Must be called periodically, by one thread at a time. */
    void check(boolean isWriteBlocked) {
        measure();
        boolean lacksSpace = isWriteBlocked || volume.getUsableSpace() <= RocksStore.LOG_BYTES / 2
                || !hasInodesForFlush();
        checksWithoutSpace = lacksSpace ? checksWithoutSpace + 1 : 0;
        if (checksWithoutSpace >= CHECKS_BEFORE_RELEASE) {
            ballast.releaseHalf();
        } else if ((ballast.missingBytes() > 0 || ballast.missingInodes() > 0) && bytesUntilReserve > 0) {
            ballast.grow();
        }
    }
}
