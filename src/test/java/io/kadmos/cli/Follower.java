package io.kadmos.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.kadmos.cli.common.Terminal;

/** A {@code sync --follow --delete} in this process. Its script runs in the directory, and logs beside it. */
public final class Follower implements AutoCloseable {

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Path log;
    private final Thread thread;

    public Follower(Map<String, String> variables, String prefix, Path directory, String script) throws IOException {
        log = Files.createFile(directory.resolveSibling(directory.getFileName() + ".log"));
        thread = Thread.ofPlatform().start(() -> Cli.run(
                List.of("sync", prefix, directory.toString(), "--delete", "--follow", "--", "sh", "-c",
                        "exec >> \"$0.log\" 2>&1; cd \"$0\" || exit; " + script, directory.toString()),
                new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err, variables, false)));
    }

    /** The output of all runs of the script. */
    public List<String> lines() throws IOException {
        return Files.readAllLines(log);
    }

    public String warnings() {
        return err.toString(UTF_8);
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
