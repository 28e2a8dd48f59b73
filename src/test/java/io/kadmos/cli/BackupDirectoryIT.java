package io.kadmos.cli;

import static io.kadmos.cli.ExportServer.END;
import static io.kadmos.cli.ExportServer.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.Tool;

/** Backups into a directory that has the files of other processes, or that cannot be read. */
@Tag("long")
final class BackupDirectoryIT {

    @TempDir
    private Path directory;
    @AutoClose
    private final ExportServer node = new ExportServer();
    private final List<Process> processes = new ArrayList<>();

    BackupDirectoryIT() throws IOException {}

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void removesTheFilesOfAKilledBackupBeforeItWrites() throws Exception {
        CompletableFuture<String> rest = node.preparePaused();
        startPaused().destroyForcibly().waitFor();
        rest.complete("");
        assertThat(files()).isNotEmpty();
        failToBackUp();
        assertThat(files()).isEmpty();
    }

    @Test
    void keepsTheFilesOfARunningBackupHoweverOldTheyAre() throws Exception {
        CompletableFuture<String> rest = node.preparePaused();
        Process running = startPaused();
        List<Path> own = files();
        for (Path file : own) {
            setAge(file, Duration.ofDays(1));
        }
        node.prepare(START + END);
        Invocation.of(node.environment(), "backup", directory.toString(), "--keep=1").succeeded();
        assertThat(files()).containsAll(own);
        rest.complete(END);
        assertThat(running.waitFor()).isZero();
        assertThat(files()).hasSize(2).doesNotContainAnyElementsOf(own);
    }

    /** The lock of another host may be invisible here, and versions before 0.11.0 take none. */
    @Test
    void keepsTheFilesOfAnotherHostUntilTheyHaveNotChangedForAnHour() throws Exception {
        Path lock = Files.createFile(directory.resolve(".kadmos-backup-1.0123456789abcdef.lock"));
        Path other = Files.writeString(directory.resolve(".kadmos-backup-1.0123456789abcdef.tmp"), START);
        Path older = Files.writeString(directory.resolve(".kadmos-backup-2.tmp"), START);
        Path unrelated = Files.writeString(directory.resolve("notes.tmp"), START);
        for (Path file : files()) {
            setAge(file, file.equals(other) || file.equals(older) ? Duration.ofMinutes(30) : Duration.ofDays(1));
        }
        failToBackUp();
        assertThat(files()).containsExactlyInAnyOrder(lock, other, older, unrelated);
        setAge(other, Duration.ofMinutes(61));
        setAge(older, Duration.ofMinutes(61));
        failToBackUp();
        assertThat(files()).containsExactly(unrelated);
    }

    @Test
    void warnsIfTheDirectoryCannotBeRead() throws Exception {
        node.prepare(START + END);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("-wx------"));
        Process backup = start(Files.isReadable(directory) // by root
                ? List.of(Tool.named("setpriv").path().toString(), "--bounding-set=-dac_override,-dac_read_search")
                : List.of(), directory.toString(), "--keep=1");
        String output = new String(backup.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        assertThat(backup.waitFor()).as(output).isZero();
        assertThat(output).contains("Warning: cannot sync", "no older backup was deleted", "Wrote 1 key");
        assertThat(files()).hasSize(1);
    }

    private void failToBackUp() {
        node.prepare(START + "{\"keys\":1}\n");
        node.prepare(START + "{\"keys\":1}\n");
        assertThat(Invocation.of(node.environment(), "backup", directory.toString(), "--consistent").err())
                .contains("Error: the backup is not consistent");
    }

    private Process startPaused() throws IOException {
        Process backup = start(List.of(), directory.resolve("paused.ndjson").toString());
        await().atMost(Duration.ofMinutes(2))
                .until(() -> files().stream().anyMatch(file -> file.toFile().length() > 0));
        return backup;
    }

    private Process start(List<String> wrapper, String... arguments) throws IOException {
        ProcessBuilder builder = JavaCommand.kadmos("backup").with(arguments).builder().redirectErrorStream(true);
        builder.command(Stream.concat(wrapper.stream(), builder.command().stream()).toList());
        builder.environment().putAll(node.environment());
        processes.add(builder.start());
        return processes.getLast();
    }

    private static void setAge(Path file, Duration age) throws IOException {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(age)));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
