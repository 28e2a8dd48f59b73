package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Restarts three nodes on a slow disk after one of them has missed a tenth of the writes, and measures the latency of
 * clients while repair runs. Needs {@code gcc}, which compiles {@code src/benchmark/slow-disk.c}.
 */
public final class RestartBenchmark {

    private static final int NODES = 3;
    private static final int MISSED_FRACTION = 10;

    private RestartBenchmark() {}

    /** Takes {@code store}, {@code keys}, {@code rate}, {@code connections} and {@code seconds}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path library = Files.createTempFile("slow-disk", ".so");
        try {
            if (new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library.toString(), "src/benchmark/slow-disk.c")
                    .inheritIO().start().waitFor() != 0) {
                throw new IOException("slow-disk.c could not be compiled");
            }
            for (LoadOptions options : LoadOptions.parse(arguments)) {
                measure(options, library);
            }
        } finally {
            Files.delete(library);
        }
    }

    private static void measure(LoadOptions options, Path library) throws IOException, InterruptedException {
        try (Nodes nodes = Nodes.start(options.store(), NODES, options.java())) {
            int onAll = options.keys() - options.keys() / MISSED_FRACTION;
            new BulkWriter(nodes.ports()).putBySlot(0, onAll);
            nodes.killLast();
            new BulkWriter(nodes.ports().subList(0, NODES - 1)).putBySlot(onAll, options.keys());
            nodes.restartAll((places, node, java) -> Stream.concat(Stream.of("env", "LD_PRELOAD=" + library),
                    options.store().command(places, node, java).stream()).toList(), options.java());
            System.out.println(options.name());
            ScaleBenchmark.print(new Load(nodes.ports(), options).run(Work.MIX, Duration.ofSeconds(options.seconds())));
        }
    }
}
