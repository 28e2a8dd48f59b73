package io.kadmos.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import org.jspecify.annotations.Nullable;

/** A backup reduced to the keys with a prefix, as plain text, with the number of those keys in its last line. */
final class FilteredBackup extends InputStream {

    private final InputStream file;
    private final BackupScan backup;
    private final String prefix;
    private ByteBuffer line = ByteBuffer.allocate(0);
    /** Whether the latest key has the prefix, so that its chunks are included. */
    private boolean isIncluded;
    private long keys;

    FilteredBackup(InputStream file, String prefix) throws IOException {
        this.file = file;
        this.backup = new BackupScan(file);
        this.prefix = prefix;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    /** Fills the buffer with several lines, because the HTTP client sends each read as one chunk. */
    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = 0;
        while (count < length) {
            if (!line.hasRemaining()) {
                Json next = nextIncluded();
                if (next == null) {
                    return count == 0 ? -1 : count;
                }
                line = StandardCharsets.UTF_8.encode(next + "\n");
            }
            int part = Math.min(length - count, line.remaining());
            line.get(into, offset + count, part);
            count += part;
        }
        return count;
    }

    private @Nullable Json nextIncluded() throws IOException {
        for (Json next = backup.next(); next != null; next = backup.next()) {
            if (next.has("kadmos")) {
                return next;
            }
            if (next.has("key")) {
                isIncluded = next.text("key").startsWith(prefix);
            } else if (next.has("keys")) {
                return next.put("keys", keys);
            }
            if (isIncluded) {
                keys += (next.has("key") ? 1 : 0) - (next.has("aborted") ? 1 : 0);
                return next;
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
