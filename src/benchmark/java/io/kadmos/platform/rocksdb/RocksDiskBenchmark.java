package io.kadmos.platform.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.springframework.util.FileSystemUtils;

import io.kadmos.platform.net.VertxEventLoop;

/** Measures the real disk with 32 threads that each wait for their own write, so that the writes share one sync. */
@State(Scope.Benchmark)
public class RocksDiskBenchmark {

    private static final int CLIENTS = 32;
    private static final int KEYS = 10_000;
    private static final long QUEUE_BYTES = 1 << 20;
    private static final long CACHE_BYTES = 16 << 20;
    private static final String VALUE = "x".repeat(100);

    private Path directory;
    private VertxEventLoop loop;
    private RocksDisk disk;

    @Setup
    public void open() throws IOException {
        directory = Files.createTempDirectory("kadmos-benchmark");
        loop = VertxEventLoop.start(_ -> {});
        disk = RocksDisk.open(directory, new RocksDisk.Settings(true, 1, QUEUE_BYTES, CACHE_BYTES, true), loop,
                failure -> {
                    throw failure;
                });
    }

    @TearDown
    public void close() throws IOException {
        disk.close();
        loop.close();
        FileSystemUtils.deleteRecursively(directory);
    }

    @Benchmark
    @Threads(CLIENTS)
    public void writeDurably() {
        new DiskProbe(disk, loop).write(DiskProbe.put(key(), VALUE));
    }

    @Benchmark
    @Threads(CLIENTS)
    public String read() {
        return new DiskProbe(disk, loop).get(key());
    }

    private static String key() {
        return "key-" + ThreadLocalRandom.current().nextInt(KEYS);
    }
}
