package io.kadmos.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;

/**
 * A directory laid out like a mounted Kubernetes secret. Each file is a symlink to {@code ..data/file}, and
 * {@code ..data} is a symlink to a directory that is swapped atomically when the secret changes.
 */
public final class MountedSecret {

    private final Path directory;
    private int versions;

    /** The directory must not exist yet. */
    public MountedSecret(Path directory) {
        this.directory = directory;
    }

    /** The path of a mounted file. */
    public Path file(String name) {
        return directory.resolve(name);
    }

    /** The mount point. */
    public Path directory() {
        return directory;
    }

    /** Replaces the mounted files. */
    public void mount(Map<String, String> files) throws IOException {
        Assumptions.assumeFalse(OS.WINDOWS.isCurrentOs(), "Windows cannot replace a symbolic link atomically");
        Path version = Path.of("..version-" + versions++);
        Files.createDirectories(directory.resolve(version));
        for (Map.Entry<String, String> each : files.entrySet()) {
            Files.writeString(directory.resolve(version).resolve(each.getKey()), each.getValue());
        }
        Path next = directory.resolve("..data_tmp");
        Files.createSymbolicLink(next, version);
        Files.move(next, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
        link(files);
    }

    private void link(Map<String, String> files) throws IOException {
        try (var all = Files.newDirectoryStream(directory, path -> !path.getFileName().toString().startsWith(".."))) {
            for (Path each : all) {
                if (!files.containsKey(each.getFileName().toString())) {
                    Files.delete(each);
                }
            }
        }
        for (String name : files.keySet()) {
            if (!Files.isSymbolicLink(directory.resolve(name))) {
                Files.createSymbolicLink(directory.resolve(name), Path.of("..data", name));
            }
        }
    }
}
