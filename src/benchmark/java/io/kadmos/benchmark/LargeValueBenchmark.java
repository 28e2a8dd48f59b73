package io.kadmos.benchmark;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.springframework.util.FileSystemUtils;

/**
 * Uploads and downloads one value of 1 GiB with curl, to three new Kadmos nodes and to SeaweedFS with three copies. See
 * developing.md.
 */
public final class LargeValueBenchmark {

    private static final int MEBIBYTES = 1_024;
    private static final double NANOS_PER_MICRO = 1e3;

    private LargeValueBenchmark() {}

    /** Takes the arguments {@code store}, {@code java} and {@code rounds} of {@link LoadOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<LoadOptions> clusters = LoadOptions.parse(arguments);
        Path directory = Files.createTempDirectory("kadmos-benchmark");
        try {
            Path value = writeRandomFile(directory.resolve("value"));
            try (SeaweedFs other = SeaweedFs.start(directory)) {
                for (int round = 0; round < clusters.getFirst().rounds(); round++) {
                    measure("SeaweedFS", value, other.uploadUrl("value-" + round), other.url("value-" + round));
                }
            }
            for (LoadOptions options : clusters) {
                measure(options, value);
            }
        } finally {
            FileSystemUtils.deleteRecursively(directory);
        }
    }

    private static Path writeRandomFile(Path file) throws IOException {
        SplittableRandom random = new SplittableRandom();
        byte[] block = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < MEBIBYTES; i++) {
                random.nextBytes(block);
                out.write(block);
            }
        }
        return file;
    }

    private static void measure(LoadOptions options, Path value) throws IOException, InterruptedException {
        try (Nodes nodes = Nodes.start(options.store(), options.nodes(), options.java())) {
            for (int round = 0; round < options.rounds(); round++) {
                String url = "http://127.0.0.1:" + nodes.ports().getFirst() + "/kv/value-" + round;
                measure(options.store().label(), value, url, url);
            }
            System.out.println("first node: " + nodes.footprint());
        }
    }

    private static void measure(String store, Path value, String uploadUrl, String url)
            throws IOException, InterruptedException {
        Path copy = value.resolveSibling("copy");
        double up = megabytesPerSecond(value, "-T", value.toString(), "-o", copy.toString(), uploadUrl);
        double down = megabytesPerSecond(value, "-o", copy.toString(), url);
        if (Files.mismatch(value, copy) >= 0) {
            throw new IOException(store + " returned other bytes than it was given");
        }
        Files.delete(copy);
        System.out.printf("| %s | PUT %.0f MB/s | GET %.0f MB/s |%n", store, up, down);
    }

    /** Writes cached files to the disk first, so that no store pays for an earlier step. */
    private static double megabytesPerSecond(Path value, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("curl", "-fsS", "--noproxy", "*"));
        command.addAll(List.of(arguments));
        run(List.of("sync"));
        long startNanos = System.nanoTime();
        run(command);
        return Files.size(value) / ((System.nanoTime() - startNanos) / NANOS_PER_MICRO);
    }

    private static void run(List<String> command) throws IOException, InterruptedException {
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IOException("failed: " + command);
        }
    }
}
