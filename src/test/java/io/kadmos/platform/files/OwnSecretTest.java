package io.kadmos.platform.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.storage.StorageException;

final class OwnSecretTest {

    private final RandomGenerator random = new SplittableRandom(1);
    @TempDir
    private Path path;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void storesTheSecretInAPrivateFile() throws IOException {
        String drawn = OwnSecret.of(path.resolve("new"), random);
        assertThat(drawn).matches("[0-9a-f]{64}").isEqualTo(OwnSecret.of(path.resolve("new"), random));
        assertThat(modeOf(path.resolve("new/peer-secret"))).isEqualTo("rw-------");
        assertThat(path.resolve("new")).isDirectoryContaining("glob:**/peer-secret")
                .isDirectoryNotContaining("glob:**.new");
    }

    @Test
    void generatesAnotherOneInEachDirectory() {
        assertThat(OwnSecret.of(path.resolve("a"), random)).isNotEqualTo(OwnSecret.of(path.resolve("b"), random));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void beginsAgainAfterACrashWhileItWrote() throws IOException {
        Files.writeString(path.resolve("peer-secret.new"), "half");
        Files.setPosixFilePermissions(path.resolve("peer-secret.new"), PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(OwnSecret.of(path, random)).matches("[0-9a-f]{64}");
        assertThat(modeOf(path.resolve("peer-secret"))).isEqualTo("rw-------");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void takesTheFileBackFromOtherUsers() throws IOException {
        String drawn = OwnSecret.of(path, random);
        Files.setPosixFilePermissions(path.resolve("peer-secret"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(OwnSecret.of(path, random)).isEqualTo(drawn);
        assertThat(modeOf(path.resolve("peer-secret"))).isEqualTo("rw-------");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "short", "0123456789abcdef"})
    void refusesACorruptFileWithoutShowingIt(String content) throws IOException {
        Files.writeString(path.resolve("peer-secret"), content);
        assertThatThrownBy(() -> OwnSecret.of(path, random)).isInstanceOf(StorageException.class)
                .hasMessageContaining("peer-secret is corrupt: remove the file")
                .hasMessageNotContainingAny("short", "0123456789abcdef", "\n");
    }

    private static String modeOf(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
