package io.kadmos.benchmark;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.SlotSpace;

/** Moves the data of Kadmos with the command line of the same version, as its manual says. */
record KadmosOperator(LoadOptions options, Path files) implements MoveBenchmark.Operator {

    private static final String WAIT_SECONDS = "3600";

    @Override
    public Nodes startForRestore() throws IOException, InterruptedException {
        generate();
        return Nodes.start(options.store(), 3, options.java());
    }

    private Path generated() {
        return files.resolve(options.keys() + ".ndjson");
    }

    /** Writes the file for {@link #restore} unless it exists. The keys are in the order of the slots, as in a backup. */
    void generate() throws IOException {
        if (Files.exists(generated())) {
            return;
        }
        int keys = options.keys();
        long[] positions = IntStream.range(0, keys)
                .mapToLong(i -> (long) SlotSpace.DEFAULT.slotOf(Key.of(Session.name(i)).id()).index() * keys + i)
                .sorted().toArray();
        try (BufferedWriter out = Files.newBufferedWriter(generated())) {
            out.write("{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"1\",\"startedAt\":\"2026-01-01T00:00:00Z\"}\n");
            for (long position : positions) {
                int key = (int) (position % keys);
                out.write("{\"key\":\"" + Session.name(key) + "\",\"contentType\":\"application/octet-stream\","
                        + "\"value\":\"" + Base64.getEncoder().encodeToString(Session.value(key, options)) + "\"}\n");
            }
            out.write("{\"keys\":" + keys + "}\n");
        }
    }

    @Override
    public void restore(Nodes nodes) throws IOException, InterruptedException {
        kadmos(nodes, "restore", generated().toString());
    }

    @Override
    public void backUp(Nodes nodes) throws IOException, InterruptedException {
        Path file = files.resolve("backup.ndjson.gz");
        kadmos(nodes, "backup", file.toString());
        Files.delete(file);
    }

    @Override
    public void replace(Nodes nodes) throws IOException, InterruptedException {
        nodes.restartLast(options.java());
        awaitHealthy(nodes);
    }

    /** A new node has no slots at first, and the cluster may then seem settled. */
    void join(Nodes nodes) throws IOException, InterruptedException {
        nodes.join(options.java());
        JoinBenchmark.awaitSettled(nodes, 1);
        awaitHealthy(nodes);
    }

    /** Waits until all keys have all their copies. */
    void awaitHealthy(Nodes nodes) throws IOException, InterruptedException {
        kadmos(nodes, "status", "--wait", WAIT_SECONDS);
    }

    private void kadmos(Nodes nodes, String... arguments) throws IOException, InterruptedException {
        String jar = options.store() == Store.KADMOS_RELEASED ? System.getProperty("released.jar") : Store.JAR;
        MoveBenchmark.execute(Stream.of(
                List.of(Store.JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", jar, "io.kadmos.cli.Cli"),
                List.of(arguments), List.of("--url", "http://127.0.0.1:" + nodes.ports().getFirst()))
                .flatMap(List::stream).toList());
    }
}
