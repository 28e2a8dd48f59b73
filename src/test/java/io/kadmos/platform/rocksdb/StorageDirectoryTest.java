package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.storage.StorageException;

final class StorageDirectoryTest {

    private final RandomGenerator random = new SplittableRandom(1);
    @TempDir
    private Path path;

    @Test
    void keepsTheDiskIdItGenerated() {
        DiskId drawn = claimed("kadmos", "alice");
        assertThat(claimed("kadmos", "alice")).isEqualTo(drawn);
    }

    @Test
    void recordsItsOwner() {
        try (StorageDirectory fresh = StorageDirectory.open(path)) {
            assertThat(fresh.storedNodeName()).isEmpty();
        }
        claimed("kadmos", "alice");
        try (StorageDirectory used = StorageDirectory.open(path)) {
            assertThat(used.storedNodeName()).contains("alice");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void isClosedToOtherUsers() throws IOException {
        Path made = path.resolve("above").resolve("data");
        claimed(made, "kadmos", "alice");
        assertThat(permissions(made)).isEqualTo("rwx------");

        Path empty = Files.createDirectory(path.resolve("volume"));
        Files.createDirectory(empty.resolve("lost+found"));
        Files.setPosixFilePermissions(empty, PosixFilePermissions.fromString("rwxrwxrwx"));
        claimed(empty, "kadmos", "alice");
        assertThat(permissions(empty)).isEqualTo("rwx------");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void closesADirectoryOfANodeThatIsOpenToOthers() throws IOException {
        claimed("kadmos", "alice");
        Path database = path.resolve("db");
        Path table = Files.createFile(database.resolve("000001.sst"));
        for (Path each : List.of(path, database, path.resolve("lock"), path.resolve("identity"), table)) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxrwxr-x"));
        }

        claimed("kadmos", "alice");

        assertThat(List.of(permissions(path), permissions(database))).containsOnly("rwx------");
        assertThat(List.of(permissions(path.resolve("lock")), permissions(path.resolve("identity")),
                permissions(table))).containsOnly("rw-------");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void leavesADirectoryThatIsNoNodesAsItIs() throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxr-x"));
        Path other = Files.createFile(path.resolve("of-another-program"));
        Files.setPosixFilePermissions(other, PosixFilePermissions.fromString("rw-rw-r--"));
        claimed("kadmos", "alice");
        assertThat(permissions(path)).isEqualTo("rwxrwxr-x");
        claimed("kadmos", "alice");
        assertThat(permissions(path)).isEqualTo("rwx------");
        assertThat(permissions(other)).isEqualTo("rw-rw-r--");
    }

    @Test
    void refusesASecondHolder() {
        try (StorageDirectory _ = StorageDirectory.open(path)) {
            assertRefused("in use");
        }
    }

    @Test
    void refusesAnotherNodeAndAnotherCluster() {
        claimed("kadmos", "alice");
        assertThatThrownBy(() -> claimed("kadmos", "bob")).hasMessageContaining("belongs to node \"alice\"");
        assertThatThrownBy(() -> claimed("thebes", "alice")).hasMessageContaining("belongs to cluster \"kadmos\"");
    }

    @Test
    void refusesANewerFormat() throws IOException {
        claimed("kadmos", "alice");
        edit(text -> text.replaceFirst("format=\\d", "format=6"));
        assertRefused("format 6 is unknown");
    }

    @Test
    void refusesACorruptIdentity() throws IOException {
        claimed("kadmos", "alice");
        edit(text -> text.replace("node=alice", "node=alicf"));
        assertRefused("checksum mismatch");
        edit(text -> "");
        assertRefused("corrupt");
        edit(text -> "\n\n\n\n\n\n");
        assertRefused("corrupt");
    }

    @Test
    void refusesADatabaseWithoutIdentity() throws IOException {
        Files.createDirectories(path.resolve("db"));
        assertRefused("identity\" is missing");
    }

    @Test
    void refusesAnIdentityWithoutItsDatabase() throws IOException {
        claimed("kadmos", "alice");
        Files.delete(path.resolve("db").resolve("CURRENT"));
        assertRefused("no database");
        Files.delete(path.resolve("db"));
        assertRefused("no database");
    }

    @Test
    void beginsAgainAfterAFirstStartThatEndedBeforeItsDatabaseWasThere() throws IOException {
        DiskId drawn;
        try (StorageDirectory directory = StorageDirectory.open(path)) {
            drawn = directory.claim("kadmos", "alice", random);
            Files.createDirectory(directory.database());
        }
        assertThat(claimed("kadmos", "alice")).isNotEqualTo(drawn);
    }

    @Test
    void refusesWhatIsNotADirectory() throws IOException {
        Path file = Files.createFile(path.resolve("file"));
        assertThatThrownBy(() -> StorageDirectory.open(file)).isInstanceOf(StorageException.class)
                .hasMessageContaining("cannot be used");
        for (String below : new String[]{"", "data", "deeper/data"}) {
            assertThatThrownBy(() -> StorageDirectory.open(file.resolve(below)))
                    .hasMessageEndingWith(file + " is not a directory (kadmos.node.data-dir)");
        }
    }

    private DiskId claimed(String cluster, String node) {
        return claimed(path, cluster, node);
    }

    /** Claims the directory, as a node does at startup. */
    private DiskId claimed(Path at, String cluster, String node) {
        try (StorageDirectory directory = StorageDirectory.open(at)) {
            DiskId disk = directory.claim(cluster, node, random);
            Files.createDirectories(directory.database());
            Files.writeString(directory.database().resolve("CURRENT"), "MANIFEST-000001");
            directory.confirm();
            return disk;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private void assertRefused(String reason) {
        assertThatThrownBy(() -> StorageDirectory.open(path)).isInstanceOf(StorageException.class)
                .hasMessageContaining(reason).hasMessageNotContaining("\n");
    }

    private void edit(UnaryOperator<String> change) throws IOException {
        Path file = path.resolve("identity");
        Files.writeString(file, change.apply(Files.readString(file)));
    }
}
