package io.kadmos.platform.rocksdb;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.platform.files.PrivateFiles;

/**
 * A file that holds disk space, and empty files that hold inodes, for the case that another program fills the volume.
 * A running node frees half of both, so that it can still delete and drain. The other half is kept for the next start,
 * because the other program may take the first half too. The ballast grows again when there is space. Blocks; one
 * thread at a time may change it.
 */
final class Ballast {

    /** For a database that is not in a data directory. */
    static final Ballast NONE = new Ballast(Path.of(""), 0);

    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    private static final int SHARE_OF_VOLUME = 5;
    /** At least the unit in which common file systems compress. */
    private static final int BLOCK_BYTES = 1 << 20;
    /** The smallest unit in which they deduplicate. */
    private static final int PAGE_BYTES = 4 << 10;
    private static final int STEP_BYTES = 16 << 20;
    /** Each half is enough to open the database, or for the value files of one commit. */
    private static final int EMPTY_FILES = 48;

    private final File file;
    private final Path emptyFilesDirectory;
    private final long wantedBytes;
    private volatile long bytes;
    /** The files are numbered from 0. */
    private volatile int emptyFiles;
    private boolean isFailing;

    private Ballast(Path directory, long wantedBytes) {
        this.file = directory.resolve("kadmos.ballast").toFile();
        this.emptyFilesDirectory = directory.resolve("kadmos.inodes");
        this.wantedBytes = wantedBytes;
        this.bytes = wantedBytes == 0 ? 0 : file.length();
        this.emptyFiles = wantedBytes == 0
                ? 0
                : (int) IntStream.range(0, EMPTY_FILES).takeWhile(i -> Files.exists(emptyFile(i))).count();
    }

    /** The ballast of a locked data directory. Frees it if the node could not start otherwise. */
    static Ballast open(Path directory, long maxBytes) {
        File volume = directory.toFile();
        Ballast ballast = new Ballast(directory, Math.min(maxBytes, volume.getTotalSpace() / SHARE_OF_VOLUME));
        ballast.discardSingleExtent();
        if (volume.getUsableSpace() < RocksStore.LOG_BYTES || Inodes.of(directory).free() < EMPTY_FILES / 2) {
            ballast.shrinkTo(0, 0);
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

    /** How many empty files have yet to be created. */
    int missingInodes() {
        return wantedBytes == 0 ? 0 : EMPTY_FILES - emptyFiles;
    }

    /** Frees the half that is meant for a running node. */
    void releaseHalf() {
        shrinkTo(wantedBytes / 2, EMPTY_FILES / 2);
    }

    private void shrinkTo(long length, int files) {
        long bytesBefore = bytes;
        int filesBefore = emptyFiles;
        try {
            for (int i = emptyFiles - 1; i >= files; i--) {
                Files.deleteIfExists(emptyFile(i));
                emptyFiles = i;
            }
            truncate(length);
        } catch (IOException e) {
            failed(e);
        }
        if (bytes < bytesBefore || emptyFiles < filesBefore) {
            LOG.warn("the volume is full or has no free inodes, so {} MiB of {} and {} inodes were freed for deletes"
                    + " and drains; delete keys, remove other programs' files or enlarge the volume",
                    (bytesBefore - bytes) >> 20, file, filesBefore - emptyFiles);
        }
    }

    private void truncate(long length) throws IOException {
        if (bytes > length) {
            try (RandomAccessFile open = new RandomAccessFile(file, "rw")) {
                open.setLength(length);
                bytes = length;
            }
        }
    }

    /** Version 0.4.0, which has no empty files, wrote the file as one extent, of which btrfs cannot free a half. */
    private void discardSingleExtent() {
        try {
            if (bytes > 0 && !Files.exists(emptyFilesDirectory)
                    && Files.getFileStore(file.toPath()).type().equals("btrfs")) {
                truncate(0);
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /** Creates the missing empty files, and grows the file by one step. */
    void grow() {
        try {
            PrivateFiles.makeDirectory(emptyFilesDirectory);
            for (int i = emptyFiles; i < EMPTY_FILES; i++) {
                Files.write(emptyFile(i), new byte[0]);
                emptyFiles = i + 1;
            }
            extendTo(Math.min(bytes < wantedBytes / 2 ? wantedBytes / 2 : wantedBytes, bytes + STEP_BYTES));
            isFailing = false;
        } catch (IOException e) {
            failed(e);
        }
        bytes = file.length();
    }

    /**
     * A block is random and all pages differ, so that a file system that compresses or deduplicates allocates them too.
     * The sync ends an extent, which btrfs frees only as a whole.
     */
    private void extendTo(long target) throws IOException {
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
            open.getFD().sync();
        }
    }

    private Path emptyFile(int number) {
        return emptyFilesDirectory.resolve(Integer.toString(number));
    }

    private void failed(IOException cause) {
        if (!isFailing) {
            LOG.warn("cannot resize {}: {}", file, cause.toString());
        }
        isFailing = true;
    }
}
