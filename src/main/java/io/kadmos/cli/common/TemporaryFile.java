package io.kadmos.cli.common;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that is deleted when it is closed, or when a signal stops the process. */
public record TemporaryFile(Path path) implements Closeable {

    public TemporaryFile {
        path.toFile().deleteOnExit();
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(path);
    }
}
