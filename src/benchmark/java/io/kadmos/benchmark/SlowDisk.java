package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The library {@code slow-disk.c}, which delays the reads and syncs of a process. Needs {@code gcc}. */
record SlowDisk(Path library) implements AutoCloseable {

    static SlowDisk compile() throws IOException, InterruptedException {
        Path library = Files.createTempFile("slow-disk", ".so");
        if (new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library.toString(), "src/benchmark/slow-disk.c")
                .inheritIO().start().waitFor() != 0) {
            Files.delete(library);
            throw new IOException("slow-disk.c could not be compiled");
        }
        return new SlowDisk(library);
    }

    /** Makes a command run with these delays. Libraries that this process has preloaded remain. */
    List<String> slowing(List<String> command, int readMillis, int syncMillis) {
        String preloaded = System.getenv().getOrDefault("LD_PRELOAD", "");
        return Stream.concat(Stream.of("env", "LD_PRELOAD=" + library + " " + preloaded,
                "SLOW_READ_MILLIS=" + readMillis, "SLOW_SYNC_MILLIS=" + syncMillis), command.stream()).toList();
    }

    @Override
    public void close() throws IOException {
        Files.delete(library);
    }
}
