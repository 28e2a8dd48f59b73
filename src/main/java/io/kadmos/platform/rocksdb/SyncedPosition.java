package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database's durable write sequence number, kept in a file outside its write-ahead log. It lets the next start
 * distinguish a log that lost acknowledged writes from one that ends with a torn write.
 *
 * <pre>
 * format u8 (1) | edits u64 | CRC-32C u32
 * </pre>
 *
 * <p>
 * The file is overwritten after every synchronised write and before that write is acknowledged. It is not synchronised
 * itself, because a second fsync would double the latency of a write. So it is exact after a process crash, and a lower
 * bound after a power loss. Blocks; one thread at a time.
 */
final class SyncedPosition implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SyncedPosition.class);
    private static final String FILE = "SYNCED";
    private static final byte FORMAT = 1;
    private static final int COVERED_BYTES = 1 + Long.BYTES;
    private static final int BYTES = COVERED_BYTES + Integer.BYTES;

    private final Path path;
    private final RandomAccessFile file;
    private boolean isFailing;

    private SyncedPosition(Path path) throws IOException {
        this.path = path;
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Reads the position of a database; 0 if it has none, as in a directory of a version before 0.3.0. */
    static long read(Path database) throws IOException {
        Path path = database.resolve(FILE);
        if (!Files.exists(path)) {
            return 0;
        }
        ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(path));
        if (stored.limit() == BYTES && stored.equals(encode(stored.getLong(1)))) {
            return stored.getLong(1);
        }
        LOG.warn("ignoring {}, which is corrupt: the loss of the last write before this start cannot be detected",
                path);
        return 0;
    }

    /** Opens a database's position file, and durably sets it to the recovered write sequence number. */
    static SyncedPosition open(Path database, long edits) throws IOException {
        SyncedPosition position = new SyncedPosition(database.resolve(FILE));
        try {
            position.write(edits);
            position.file.setLength(BYTES);
            position.file.getFD().sync();
            return position;
        } catch (IOException e) {
            position.close();
            throw e;
        }
    }

    /** Records a new position. A failure only weakens the check at the next start, so it does not fail the write. */
    void advance(long edits) {
        try {
            write(edits);
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn("cannot write {}, so the next start may not detect a truncated log: {}", path, e.toString());
            }
            isFailing = true;
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("cannot close {}: {}", path, e.toString());
        }
    }

    private void write(long edits) throws IOException {
        file.seek(0);
        file.write(encode(edits).array());
    }

    private static ByteBuffer encode(long edits) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).put(FORMAT).putLong(edits);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, COVERED_BYTES);
        return bytes.putInt((int) checksum.getValue()).flip();
    }
}
