package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Streams a value that is four times the heap through a cluster whose members change meanwhile. */
@Tag("long")
@Isolated("saturates the machine")
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads the peak memory from /proc")
final class GibibyteIT {

    private static final int MIB = 1 << 20;
    private static final int MEBIBYTES = Integer.getInteger("large.mebibytes", 1024);
    private static final long LENGTH = (long) MEBIBYTES * MIB;
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    @Test
    void aValueRoundTripsWhileOneNodeIsKilledAndAnotherJoins(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("a", "b", "c"))) {
            for (String name : List.of("a", "b", "c")) {
                start(cluster.addInitialMember(name, ProcessCluster.SECRET));
            }
            for (ProcessNode node : cluster.nodes()) {
                node.awaitReady();
            }
            ProcessNode joining = cluster.addJoiner("d");
            CheckedInputStream sent = new CheckedInputStream(content(mebibyte -> {
                if (mebibyte == MEBIBYTES / 4) {
                    start(joining); // before the kill, because slots do not move to a node that has missed a member
                } else if (mebibyte == MEBIBYTES * 3 / 4) {
                    cluster.node("c").kill();
                }
            }), new CRC32C());

            long startNanos = System.nanoTime();
            ProcessNode writer = cluster.node("a");
            HttpResponse<String> stored = writer.send(writer.request("/kv/large").timeout(TIMEOUT).PUT(
                    BodyPublishers.fromPublisher(BodyPublishers.ofInputStream(() -> sent), LENGTH)),
                    BodyHandlers.ofString());
            assertThat(stored.statusCode()).as("%s%n%s", stored.body(), cluster.tails()).isEqualTo(201);
            reportRate("upload", startNanos);

            joining.awaitReady();
            assertThat(download(joining)).isEqualTo(sent.getChecksum().getValue());
            assertThat(cluster.running()).as(cluster.tails()).hasSize(3);
            for (ProcessNode node : cluster.running()) {
                Files.readAllLines(Path.of("/proc/" + node.pid() + "/status")).stream()
                        .filter(line -> line.startsWith("VmHWM"))
                        .forEach(line -> System.out.println("peak memory of " + node.name() + ": " + line));
            }
        }
    }

    /** Returns the checksum of the value. */
    private static long download(ProcessNode node) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        HttpResponse<InputStream> response = node.send(node.request("/kv/large").timeout(TIMEOUT),
                BodyHandlers.ofInputStream());
        try (CheckedInputStream received = new CheckedInputStream(response.body(), new CRC32C())) {
            assertThat(response.statusCode()).as(node.tail()).isEqualTo(200);
            assertThat(received.transferTo(OutputStream.nullOutputStream())).isEqualTo(LENGTH);
            reportRate("download", startNanos);
            return received.getChecksum().getValue();
        }
    }

    /** Unlike in other tests, the nodes use the optimizing compiler, without which encryption is far slower. */
    private static void start(ProcessNode node) {
        try {
            node.start(List.of("-Xmx256m", "-XX:TieredStopAtLevel=4"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Incompressible bytes. Calls back with the index of each mebibyte before it is read. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes an Enumeration
    private static InputStream content(IntConsumer before) {
        SplittableRandom random = new SplittableRandom(1);
        return new SequenceInputStream(new Enumeration<InputStream>() {

            private int next;

            @Override
            public boolean hasMoreElements() {
                return next < MEBIBYTES;
            }

            @Override
            public InputStream nextElement() {
                before.accept(next++);
                byte[] bytes = new byte[MIB];
                random.nextBytes(bytes);
                return new ByteArrayInputStream(bytes);
            }
        });
    }

    private static void reportRate(String what, long startNanos) {
        System.out.printf(Locale.ROOT, "%s: %.1f MB/s%n", what, LENGTH * 1e3 / (System.nanoTime() - startNanos));
    }
}
