package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the commands do with consistent and other backups, which a server returns in a chosen order. */
final class BackupConsistencyTest {

    private static final String CONSISTENT = "{\"keys\":0,\"consistent\":true}";
    private static final String INCONSISTENT = "{\"keys\":0,\"consistent\":false}";
    private static final String OLD = "{\"keys\":0}";

    @TempDir
    private Path directory;
    private HttpServer server;
    private volatile String lastLine = OLD;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.getResponseHeaders().add("Kadmos-Version", "1");
                exchange.sendResponseHeaders(200, 0);
                boolean isAsked = String.valueOf(exchange.getRequestURI().getQuery()).contains("reportConsistency");
                exchange.getResponseBody().write((exchange.getRequestMethod().equals("POST")
                        ? "{\"imported\":0,\"skipped\":0}"
                        : CliTest.HEADER + (isAsked ? lastLine : OLD) + "\n").getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void keepSparesTheNewestConsistentBackupUntilThereIsANewerOne() {
        var _ = backUp(CONSISTENT, "--keep", "2");
        Path spared = fileOf(backUp(CONSISTENT, "--keep", "2"));
        var _ = backUp(INCONSISTENT, "--keep", "2");
        Path older = fileOf(backUp(OLD, "--keep", "2"));
        Invocation latest = backUp(INCONSISTENT, "--keep", "2");
        assertThat(latest.err()).contains("Warning: the backup is not consistent", "Keeping " + spared);
        assertThat(latest.json().isTrue("consistent")).isFalse();
        assertThat(files()).containsExactlyInAnyOrder(spared, older, fileOf(latest));

        Invocation consistent = backUp(CONSISTENT, "--keep", "2");
        assertThat(consistent.err()).isEmpty();
        assertThat(files()).containsExactlyInAnyOrder(fileOf(latest), fileOf(consistent));
    }

    @Test
    void keepDoesNotSpareACorruptBackupInPlaceOfAnIntactOne() throws IOException {
        Path intact = fileOf(backUp(CONSISTENT));
        Path corrupt = fileOf(backUp(CONSISTENT));
        byte[] bytes = Files.readAllBytes(corrupt);
        bytes[bytes.length - Long.BYTES] ^= 1; // the checksum in gzip's trailer
        Files.write(corrupt, bytes);

        Path latest = fileOf(backUp(INCONSISTENT, "--keep", "1"));
        assertThat(files()).containsExactlyInAnyOrder(intact, latest);
    }

    @Test
    void consistentFailsAndChangesNoFile() {
        Path kept = fileOf(backUp(CONSISTENT, "--consistent"));
        Invocation failed = backUp(INCONSISTENT, "--consistent", "--keep", "1");
        assertThat(failed.exitCode()).isOne();
        assertThat(failed.err()).contains("not consistent", "--consistent");
        assertThat(backUp(OLD, "--consistent").err()).contains("requires nodes of version 0.6.0");
        assertThat(files()).containsExactly(kept);
    }

    @Test
    void aRestoreSaysWhichKindOfBackupItReads() {
        Map.of(CONSISTENT, "The backup is consistent", INCONSISTENT, "Warning: the backup is not consistent", OLD,
                "does not say whether it is consistent").forEach((line, message) -> {
                    Invocation restore = run("restore", fileOf(backUp(line)).toString());
                    assertThat(restore.succeeded()).startsWith("Restored 0 keys");
                    assertThat(restore.err()).contains(message);
                });
    }

    private Invocation backUp(String line, String... options) {
        lastLine = line;
        return run(Stream.concat(Stream.of("backup", directory.toString(), "--json"), Stream.of(options))
                .toArray(String[]::new));
    }

    private Invocation run(String... arguments) {
        return Invocation.of(Map.of("KADMOS_URL", "http://127.0.0.1:" + server.getAddress().getPort()), arguments);
    }

    private static Path fileOf(Invocation backup) {
        return Path.of(backup.json().text("file"));
    }

    private List<Path> files() {
        return Stream.of(Objects.requireNonNull(directory.toFile().listFiles())).map(File::toPath).toList();
    }
}
