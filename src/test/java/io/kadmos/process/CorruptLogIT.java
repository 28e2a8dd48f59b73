package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.StoredAccess;

/** A node is killed, and its write-ahead log is then torn or corrupt. LogRecoveryIT tries every byte of a log. */
@Tag("long")
final class CorruptLogIT {

    private static final String PATIENT = "--kadmos.http.request-deadline=8s";
    private static final int KEYS = 40;
    private static final int HEADER_BYTES = 7;
    private static final int LENGTH_OFFSET = 4;

    @TempDir
    private Path directory;

    @Test
    void aLoneNodeServesEverythingAfterATornWrite() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice"),
                StoredAccess.settings(directory, PATIENT))) {
            ProcessNode alice = killedAfterWrites(cluster);
            byte[] log = Files.readAllBytes(log(alice));
            Files.write(log(alice), Arrays.copyOf(Arrays.copyOf(log, recordBytes(log) / 2), 4_096),
                    StandardOpenOption.APPEND);
            alice.start();
            assertThatAllKeysAreServed(alice);
        }
    }

    @Test
    void aMemberRefusesACorruptLogAndRecoversFromItsPeers() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"),
                StoredAccess.settings(directory, PATIENT))) {
            ProcessNode alice = killedAfterWrites(cluster);
            byte[] log = Files.readAllBytes(log(alice));
            log[recordBytes(log) + LENGTH_OFFSET + 1] |= (byte) 0x80;
            Files.write(log(alice), log);
            alice.start();
            assertThat(alice.awaitEnd()).isEqualTo(1);
            assertThat(alice.tail()).contains("write-ahead log is corrupt", "empty the data directory");

            alice.wipe();
            alice.start();
            assertThatAllKeysAreServed(alice);
        }
    }

    private static ProcessNode killedAfterWrites(ProcessCluster cluster) throws Exception {
        cluster.form();
        ProcessNode alice = cluster.node("alice");
        StoredAccess.store(alice);
        for (int i = 0; i < KEYS; i++) {
            assertThat(alice.put("key-" + i, "value " + i)).isEqualTo(201);
        }
        alice.kill();
        return alice;
    }

    /** A read can get 503 while slots move to the new disk. */
    private static void assertThatAllKeysAreServed(ProcessNode node) throws Exception {
        node.awaitReady();
        StoredAccess.verify(node);
        for (int i = 0; i < KEYS; i++) {
            var response = node.get("key-" + i);
            for (int attempt = 0; response.statusCode() == 503 && attempt < 10; attempt++) {
                response = node.get("key-" + i);
            }
            assertThat(response.body()).isEqualTo("value " + i);
        }
    }

    /** The length of the first record. */
    private static int recordBytes(byte[] log) {
        return HEADER_BYTES + ByteBuffer.wrap(log).order(ByteOrder.LITTLE_ENDIAN).getShort(LENGTH_OFFSET);
    }

    private static Path log(ProcessNode node) throws IOException {
        try (Stream<Path> files = Files.list(node.data().resolve("db"))) {
            return files.filter(file -> file.toString().endsWith(".log")).max(Path::compareTo).orElseThrow();
        }
    }
}
