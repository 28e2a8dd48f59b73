package io.kadmos.platform.rocksdb;

import java.io.File;
import java.nio.file.Path;

/**
 * Measures how much the database may still grow (protocol.md S1). There are two limits. Clients' writes are rejected at
 * the high watermark. Records from other nodes are rejected at the reserve, which the database needs for its log,
 * memtable flushes and compaction, and without which it could not even delete. On a small volume the first limit is
 * lowered, so that writes in flight fit between the two. The {@link Ballast} counts as space above the watermark.
 *
 * <p>Thread-safe. Only the methods that measure block.
 */
final class FreeSpaceMonitor {

    /** The least distance between the two limits is this fraction of the volume, up to a maximum. */
    private static final int MARGIN_FRACTION = 16;
    private static final long MAX_MARGIN_BYTES = 128 << 20;
    /** The ballast is not freed at once, because a program that is still filling the volume would take that too. */
    private static final int CHECKS_BEFORE_RELEASE = 3;

    private final File volume;
    private final double share;
    private final RocksStore store;
    private final Ballast ballast;
    private final SettledSpace settled = new SettledSpace();
    private volatile long freeBytes;
    private volatile long bytesUntilReserve;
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
        long margin = Math.min(total / MARGIN_FRACTION, MAX_MARGIN_BYTES);
        bytesUntilReserve = Math.max(0, untilReserve);
        freeBytes = Math.min(untilReserve,
                settled.estimate(Math.min(untilWatermark, untilReserve - margin), System.nanoTime()));
    }

    /** Measures the volume, and frees or restores the ballast. Must be called periodically, by one thread at a time. */
    void check(boolean isWriteBlocked) {
        boolean lacksSpace = isWriteBlocked || volume.getUsableSpace() <= RocksStore.LOG_BYTES / 2;
        checksWithoutSpace = lacksSpace ? checksWithoutSpace + 1 : 0;
        measure();
        if (checksWithoutSpace >= CHECKS_BEFORE_RELEASE) {
            ballast.releaseHalf();
        } else if (ballast.missingBytes() > 0 && bytesUntilReserve > 0) {
            ballast.grow();
        }
    }
}
