package io.kadmos.service.backup;

import io.kadmos.dht.record.Bytes;
import io.kadmos.format.BulkInputStream;
import io.kadmos.service.backup.BackupLine.Chunk;

/**
 * The bytes of one large value, read from the chunk lines that follow its key. If the lines do not hold exactly the
 * announced length, a read throws before the stream ends, so a partial value is never stored. Not thread-safe.
 */
final class ChunkLines extends BulkInputStream {

    private final BackupReader lines;
    /** The number of bytes in the lines that are not read yet. */
    private int unread;
    private Bytes chunk = Bytes.EMPTY;
    private int position;
    private boolean isAborted;
    private boolean isMalformed;

    ChunkLines(BackupReader lines, int length) {
        this.lines = lines;
        this.unread = length;
    }

    /** Whether the export could not read the value to its end. Such a value is not among the backup's keys. */
    boolean isAborted() {
        return isAborted;
    }

    /** Whether a read has thrown because the backup is malformed or truncated. */
    boolean isMalformed() {
        return isMalformed;
    }

    /**
     * Skips the remaining lines of the value.
     *
     * @throws Problem if one is malformed
     */
    void skipRest() {
        while (unread > 0 && !isAborted) {
            nextChunk();
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        while (position == chunk.length()) {
            if (unread == 0) {
                return -1;
            }
            nextChunk();
            if (isAborted) {
                throw lines.bad("the export could not read this value");
            }
        }
        int count = Math.min(length, chunk.length() - position);
        System.arraycopy(chunk.array(), position, into, offset, count);
        position += count;
        return count;
    }

    private void nextChunk() {
        isMalformed = true;
        if (lines.next() instanceof Chunk(var bytes)) {
            chunk = bytes;
            position = 0;
            unread -= bytes.length();
        } else {
            isAborted = true; // the reader allows nothing else here
        }
        isMalformed = false;
    }
}
