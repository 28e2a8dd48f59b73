package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.DiskId;
import io.kadmos.platform.files.OwnSecret;

/** The data directory on a file system that, like Windows, has no POSIX permissions and cannot open a directory. */
final class WindowsFileSystemTest {

    @AutoClose
    private final FileSystem windows = Jimfs.newFileSystem(Configuration.windows());
    private final Path data = windows.getPath("C:\\kadmos\\data");

    @Test
    void createsAndReopensADataDirectory() throws IOException {
        DiskId created;
        try (StorageDirectory directory = StorageDirectory.open(data)) {
            created = directory.claim("kadmos", "alice", new SplittableRandom(1));
            Files.createFile(Files.createDirectory(directory.database()).resolve("CURRENT"));
            directory.confirm();
        }
        try (StorageDirectory directory = StorageDirectory.open(data)) {
            assertThat(directory.claim("kadmos", "alice", new SplittableRandom(2))).isEqualTo(created);
        }
    }

    @Test
    void storesAGeneratedSecret() {
        assertThat(OwnSecret.of(data, new SplittableRandom(1))).isEqualTo(OwnSecret.of(data, new SplittableRandom(2)));
    }
}
