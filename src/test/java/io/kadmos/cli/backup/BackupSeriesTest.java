package io.kadmos.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.common.Terminal;

/** What {@code --keep 1} deletes if the directory could not be synced. */
final class BackupSeriesTest {

    @TempDir
    private Path directory;

    @Test
    void keepsThePreviousBackupIfTheNewOneIsNotDurable() throws IOException {
        Path oldest = write(1, true);
        Path previous = write(2, true);
        assertThat(prune(write(3, true))).containsExactly(oldest);
        assertThat(previous).exists();
    }

    @Test
    void alsoKeepsTheNewestConsistentBackupThatIsDurable() throws IOException {
        Path oldest = write(1, true);
        write(2, true);
        write(3, false);
        assertThat(prune(write(4, true))).containsExactly(oldest);
    }

    @Test
    void keepsACompleteBackupIfTheNewOneIsNotDurableAndThePreviousOneIsPartial() throws IOException {
        Path complete = write(1, true);
        Files.writeString(write(2, true), """
                {"kadmos":1,"clusterId":"c"}
                {"keys":0,"missing":1,"damaged":["key"],"consistent":true}
                """);
        prune(write(3, true));
        assertThat(complete).exists();
    }

    private Path write(int day, boolean isConsistent) throws IOException {
        return Files.writeString(directory.resolve("kadmos-2026010" + day + "T000000.000Z.ndjson.gz"),
                "{\"kadmos\":1,\"clusterId\":\"c\"}\n{\"keys\":0,\"consistent\":" + isConsistent + "}\n");
    }

    private List<Path> prune(Path newest) throws IOException {
        try (InputStream in = Files.newInputStream(newest)) {
            BackupScan backup = new BackupScan(in);
            backup.skipTo(2);
            return new BackupSeries(directory, "").prune(newest, backup, 1, false, new Terminal(
                    InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream(),
                    Map.of(), false)).deleted();
        }
    }
}
