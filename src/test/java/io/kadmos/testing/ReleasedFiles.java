package io.kadmos.testing;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Lists fixtures that have the version of a release in their names. */
public final class ReleasedFiles {

    private ReleasedFiles() {}

    /** The entries of a directory in the order of their versions. As text, 0.10.0 would precede 0.9.0. */
    public static List<Path> oldestFirst(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted(Comparator.comparing(ReleasedFiles::versionOf)).toList();
        }
    }

    private static ModuleDescriptor.Version versionOf(Path file) {
        return ModuleDescriptor.Version.parse(String.valueOf(file.getFileName()).replaceAll("^\\D+|\\D+$", ""));
    }
}
