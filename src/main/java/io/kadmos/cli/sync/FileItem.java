package io.kadmos.cli.sync;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

import io.kadmos.cli.common.Failure;
import io.kadmos.format.BulkInputStream;

/** A regular file, as a scan of its directory has found it. */
record FileItem(Path path, long bytes, String version) implements SyncItem {

    static FileItem of(Path path, BasicFileAttributes file) {
        return new FileItem(path, file.size(), file.fileKey() + " " + file.size() + " " + file.lastModifiedTime());
    }

    static FileItem of(Path path) throws IOException {
        return of(path, Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
    }

    @Override
    public String location() {
        return path.toString();
    }

    void requireUnchanged() throws IOException {
        try {
            if (!equals(of(path))) {
                throw Synchronizer.interference(location());
            }
        } catch (NoSuchFileException _) {
            throw Synchronizer.interference(location());
        }
    }

    /** The stream fails before its last bytes if the file has changed, so that no upload stores a mixture. */
    @Override
    public InputStream open() throws IOException {
        InputStream file = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS);
        return new BulkInputStream() {

            private long left = bytes;

            @Override
            public int read(byte[] into, int offset, int length) {
                try {
                    int count = file.read(into, offset, length);
                    left -= Math.max(0, count);
                    if (count < 0 || left <= 0) {
                        requireUnchanged();
                    }
                    return count;
                } catch (IOException e) { // an upload would take it for a broken connection
                    throw Failure.cannot("read " + path, e);
                }
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }
}
