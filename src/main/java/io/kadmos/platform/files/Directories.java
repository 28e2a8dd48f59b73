package io.kadmos.platform.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Makes the entries of a directory durable. Blocks. */
public final class Directories {

    private Directories() {}

    /**
     * Syncs a directory after a file in it was created or renamed. Does nothing on Windows, where Java cannot open a
     * directory.
     */
    public static void sync(Path directory) throws IOException {
        if (PrivateFiles.isPosix(directory)) {
            try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
                entries.force(true);
            }
        }
    }
}
