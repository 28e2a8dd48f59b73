package io.kadmos.cli;

import static io.kadmos.cli.ExportServer.START;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.common.Failure;
import io.kadmos.format.Json;

/** Tests that no backup displaces a better one. A server returns the exports in a chosen order. */
final class BackupConsistencyTest {

    private static final String CONSISTENT = START + ExportServer.END;
    private static final String INCONSISTENT = CONSISTENT.replace("true", "false");
    private static final String EMPTY = CliTest.HEADER + "{\"keys\":0,\"consistent\":true}\n";

    @TempDir
    private Path directory;
    @AutoClose
    private final ExportServer node = new ExportServer();

    BackupConsistencyTest() throws IOException {}

    @Test
    void anInconsistentBackupIsTakenOnceMore() {
        node.prepare(INCONSISTENT);
        Path file = directory.resolve("backup");
        backUp(CONSISTENT, file).succeeded();
        assertThat(file).hasContent(CONSISTENT);
    }

    @Test
    void aDirectoryKeepsTheNewestInconsistentBackupBesideTheConsistentOnes() {
        Path good = fileOf(backUp(CONSISTENT, directory, "--keep=1"));
        var _ = backUpInconsistent(directory, "--keep=1");
        Invocation latest = backUpInconsistent(directory, "--keep=1");
        assertThat(latest.exitCode()).isEqualTo(Failure.INCONSISTENT);
        assertThat(fileOf(latest).toString()).endsWith("Z-inconsistent.ndjson.gz");
        assertThat(files()).containsExactlyInAnyOrder(good, fileOf(latest));

        Invocation consistent = backUp(CONSISTENT, directory, "--keep=1");
        assertThat(consistent.err()).isEmpty();
        assertThat(files()).containsExactly(fileOf(consistent));
    }

    @Test
    void anInconsistentBackupReplacesOnlyAnotherOfItsKind() {
        Path file = directory.resolve("backup.ndjson");
        for (int i = 0; i < 2; i++) {
            assertThat(fileOf(backUpInconsistent(file))).isEqualTo(file);
        }
        backUp(CONSISTENT, file).succeeded();
        assertThat(backUpInconsistent(file).exitCode()).isEqualTo(Failure.INCONSISTENT);
        assertThat(file).hasContent(CONSISTENT);
        assertThat(directory.resolve("backup-inconsistent.ndjson")).hasContent(INCONSISTENT);
    }

    @Test
    void anUnsetVariableIsNoTarget() {
        assertThat(run("backup", "").exitCode()).isEqualTo(Failure.USAGE);
    }

    @Test
    void aPipeGetsOneCompleteExportAndTheExitCode() {
        node.prepare(INCONSISTENT);
        Invocation backup = run("backup", "-");
        assertThat(backup.exitCode()).isEqualTo(Failure.INCONSISTENT);
        assertThat(backup.out()).isEqualTo(INCONSISTENT);
    }

    @Test
    void consistentFailsAndChangesNoFile() {
        Path kept = fileOf(backUp(CONSISTENT, directory, "--consistent"));
        Invocation failed = backUpInconsistent(directory, "--consistent", "--keep=1");
        assertThat(failed.exitCode()).isOne();
        assertThat(failed.err()).contains("not consistent", "--consistent");
        assertThat(files()).containsExactly(kept);
    }

    @Test
    void anEmptyBackupRotatesOutNoBackupWithKeys() {
        for (int i = 0; i < 2; i++) {
            backUp(EMPTY, directory, "--keep=1").succeeded();
        }
        Path kept = fileOf(backUp(CONSISTENT, directory, "--keep=1"));
        Invocation refused = backUp(EMPTY, directory, "--keep=1");
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("has no keys", kept.toString(), "move the old file away");
        assertThat(files()).containsExactly(kept);
    }

    @Test
    void emptyBackupsAreRotatedOutFirst() {
        Path full = fileOf(backUp(CONSISTENT, directory, "--keep=2"));
        backUp(EMPTY, directory, "--keep=2").succeeded();
        Path latest = fileOf(backUp(CONSISTENT, directory, "--keep=2"));
        assertThat(files()).containsExactlyInAnyOrder(full, latest);
    }

    @Test
    void neitherAnEmptyBackupNorAnotherClusterReplacesAFileWithKeys() throws IOException {
        Path file = Files.createFile(directory.resolve("backup"));
        backUp(CONSISTENT, file).succeeded();
        String foreign = CONSISTENT.replaceFirst("\"clusterId\":\"\\w*", "$0new");
        for (String export : List.of(EMPTY, foreign)) {
            Invocation refused = backUp(export, file);
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.err()).contains("move the old file away");
        }
        assertThat(files()).singleElement().satisfies(only -> assertThat(only).hasContent(CONSISTENT));
    }

    @Test
    void aFileWithOverTenTimesTheKeysIsKeptUntilALargerOneTakesItsPlace() {
        Path file = directory.resolve("backup.ndjson");
        Path kept = directory.resolve("backup-kept.ndjson");
        backUp(withKeys(10), file).succeeded();
        assertThat(backUp(withKeys(1), file).err()).isEmpty();
        assertThat(files()).containsExactly(file);

        for (int keys : List.of(200, 50, 300)) {
            backUp(withKeys(keys), file).succeeded();
            Invocation shrunk = backUp(withKeys(1), file);
            assertThat(shrunk.json().text("kept")).isEqualTo(kept.toString());
            assertThat(shrunk.err()).contains(kept.toString());
            assertThat(kept).hasContent(withKeys(Math.max(keys, 200)));
            assertThat(file).hasContent(withKeys(1));
        }
        assertThat(files()).containsExactlyInAnyOrder(file, kept);
    }

    @Test
    void theBackupOfAPrefixKeepsAFullOneButNotOneOfItsOwn() {
        Path file = directory.resolve("backup");
        String ofPrefix = CONSISTENT.replaceFirst("}", ",\"prefix\":\"é\"}");
        backUp(CONSISTENT, file).succeeded();

        assertThat(backUp(ofPrefix, file, "--prefix=é").err()).contains("backup-kept", "outside the new prefix");
        assertThat(backUp(ofPrefix, file, "--prefix=é").err()).isEmpty();
        assertThat(directory.resolve("backup-kept")).hasContent(CONSISTENT);
    }

    @Test
    void aFullBackupDoesNotYieldToALargerOneOfAPrefix() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), CONSISTENT);
        Files.writeString(directory.resolve("backup-kept"), withKeys(100).replaceFirst("}", ",\"prefix\":\"big/\"}"));

        Invocation refused = backUp(CONSISTENT.replaceFirst("}", ",\"prefix\":\"é\"}"), file, "--prefix=é");

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains("full backup", "backup-kept");
        assertThat(file).hasContent(CONSISTENT);
    }

    /** The second run scans the large file while the first one replaces it. */
    @Test
    void overlappingRunsKeepTheLargeBackup() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), withKeys(200_000));
        long size = Files.size(file);
        node.prepare(CONSISTENT);
        node.prepare(CONSISTENT);

        Stream.of(0, 100).map(delay -> CompletableFuture.runAsync(() -> run("backup", file.toString()),
                CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS, Thread::startVirtualThread)))
                .toList().forEach(CompletableFuture::join);

        assertThat(directory.resolve("backup-kept")).hasSize(size);
        assertThat(file).hasContent(CONSISTENT);
    }

    @Test
    void aRotationKeepsOnlyTheLargestBackupWhileItHasOverTenTimesTheKeys() {
        Path largest = fileOf(backUp(withKeys(200), directory));
        backUp(withKeys(199), directory).succeeded();
        for (int i = 0; i < 2; i++) {
            Invocation shrunk = backUp(withKeys(1), directory, "--keep=1");
            assertThat(shrunk.err()).contains(largest.toString(), "200 keys");
            assertThat(files()).containsExactlyInAnyOrder(largest, fileOf(shrunk));
        }
        Path recovered = fileOf(backUp(withKeys(20), directory, "--keep=1"));
        assertThat(files()).containsExactly(recovered);
    }

    private static String withKeys(int keys) {
        return CliTest.HEADER + ExportServer.KEY.repeat(keys) + ExportServer.END.replace("1", Integer.toString(keys));
    }

    @Test
    void onlyABackupThatSaysItIsInconsistentNeedsAnOption() throws IOException {
        String file = Files.writeString(directory.resolve("backup"), INCONSISTENT).toString();
        Invocation refused = run("restore", file);
        assertThat(refused.exitCode()).isEqualTo(Failure.INCONSISTENT);
        assertThat(refused.err()).contains("nothing was written", "--allow-inconsistent");
        assertThat(node.imports).isEmpty();
        assertThat(run("restore", file, "--allow-inconsistent").succeeded()).startsWith("Restored 1 key");

        Files.writeString(Path.of(file), START + "{\"keys\":1}\n");
        assertThat(run("restore", file)).returns(0, Invocation::exitCode).extracting(Invocation::err).asString()
                .contains("does not say whether it is consistent");
    }

    private Invocation backUpInconsistent(Path target, String... options) {
        node.prepare(INCONSISTENT);
        return backUp(INCONSISTENT, target, options);
    }

    private Invocation backUp(String export, Path target, String... options) {
        node.prepare(export);
        return run(Stream.concat(Stream.of("backup", target.toString(), "--json"), Stream.of(options))
                .toArray(String[]::new));
    }

    private Invocation run(String... arguments) {
        return Invocation.of(node.environment(), arguments);
    }

    private static Path fileOf(Invocation backup) {
        return Path.of(Json.parse(backup.out()).orElseThrow().text("file"));
    }

    private List<Path> files() {
        return Stream.of(Objects.requireNonNull(directory.toFile().listFiles())).map(File::toPath).toList();
    }
}
