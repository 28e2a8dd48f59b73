package io.kadmos.platform.rocksdb;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds disk space for the case that another program fills the volume. A running node frees half of it, so
 * that it can still delete and drain. The other half is kept for the next start, because the other program may take the
 * first half too. The file grows again when there is space. Blocks; one thread at a time may change it.
 */
final class Ballast {

    /** For a database that is not in a data directory. */
    static final Ballast NONE = new Ballast(new File(""), 0);

    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    /** Each half is enough to flush the write-ahead log and to empty one blob file. */
    private static final long MAX_BYTES = 64 << 20;
    private static final int SHARE_OF_VOLUME = 5;
    /** At least the unit in which common file systems compress. */
    private static final int BLOCK_BYTES = 1 << 20;
    /** The smallest unit in which they deduplicate. */
    private static final int PAGE_BYTES = 4 << 10;
    private static final int STEP_BYTES = 16 << 20;

    private final File file;
    private final long wantedBytes;
    private volatile long bytes;
    private boolean isFailing;

    private Ballast(File file, long wantedBytes) {
        this.file = file;
        this.wantedBytes = wantedBytes;
        this.bytes = wantedBytes == 0 ? 0 : file.length();
    }

    /** The ballast of a locked data directory. Frees it if the node could not start otherwise. */
    static Ballast open(Path directory) {
        File volume = directory.toFile();
        Ballast ballast = new Ballast(new File(volume, "kadmos.ballast"),
                Math.min(MAX_BYTES, volume.getTotalSpace() / SHARE_OF_VOLUME));
        if (volume.getUsableSpace() < RocksStore.LOG_BYTES) {
            ballast.shrinkTo(0);
        }
        return ballast;
    }

    /** The size that the file has when it is complete. */
    long wantedBytes() {
        return wantedBytes;
    }

    /** By how much the file has yet to grow. */
    long missingBytes() {
        return Math.max(0, wantedBytes - bytes);
    }

    /** Frees the half that is meant for a running node. */
    void releaseHalf() {
        shrinkTo(wantedBytes / 2);
    }

    private void shrinkTo(long length) {
        if (bytes > length) {
            try (RandomAccessFile open = new RandomAccessFile(file, "rw")) {
                open.setLength(length);
                LOG.warn("the volume is full, so {} MiB of {} were freed for deletes and drains; delete keys, remove"
                        + " other programs' files or enlarge the volume", (bytes - length) >> 20, file);
                bytes = length;
            } catch (IOException e) {
                failed(e);
            }
        }
    }

    /**
     * Grows the file by one step. A block is random and all pages differ, so that a file system that compresses or
     * deduplicates allocates them too.
     */
    void grow() {
        long target = Math.min(wantedBytes, bytes + STEP_BYTES);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        SplittableRandom random = new SplittableRandom();
        random.nextBytes(block.array());
        try (RandomAccessFile open = new RandomAccessFile(file, "rw")) {
            open.seek(open.length());
            while (open.length() < target) {
                for (int page = 0; page < BLOCK_BYTES; page += PAGE_BYTES) {
                    block.putLong(page, random.nextLong());
                }
                open.write(block.array(), 0, (int) Math.min(BLOCK_BYTES, target - open.length()));
                bytes = open.length();
            }
            isFailing = false;
        } catch (IOException e) {
            failed(e);
        }
        bytes = file.length();
    }

    private void failed(IOException cause) {
        if (!isFailing) {
            LOG.warn("cannot resize {}: {}", file, cause.toString());
        }
        isFailing = true;
    }
}
