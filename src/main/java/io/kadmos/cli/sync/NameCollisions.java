package io.kadmos.cli.sync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the new names that a file system would not tell from other ones, as those of macOS and Windows ignore case. It
 * tries each similar pair in a temporary folder, so that other file systems accept both names.
 */
final class NameCollisions {

    private NameCollisions() {}

    /** The added names that collide with each other or with a name that stays, each with the reason. */
    static Map<String, String> in(Path directory, Collection<String> staying, List<String> added) {
        Map<String, String> refusals = new HashMap<>();
        Map<String, String> spellings = new HashMap<>();
        if (!added.isEmpty()) {
            staying.stream().flatMap(NameCollisions::withFolders).forEach(path -> spellings.put(folded(path), path));
        }
        for (String name : added) {
            for (String path : withFolders(name).toList()) {
                String other = spellings.putIfAbsent(folded(path), path);
                if (other != null && !other.equals(path) && areOneName(directory, path, other)) {
                    refusals.putIfAbsent(name, "the file system does not tell " + path + " from " + other);
                }
            }
        }
        return refusals;
    }

    private static Stream<String> withFolders(String name) {
        return Stream.concat(Names.foldersAbove(name), Stream.of(name));
    }

    /** Removes from the last segment whatever some file system ignores: case, the form of accents, and final dots. */
    private static String folded(String path) {
        String segment = lastSegment(path);
        return path.substring(0, path.length() - segment.length()) + Normalizer.normalize(segment, Normalizer.Form.NFD)
                .toUpperCase(Locale.ROOT).replaceFirst("[. ]+\\z", "");
    }

    private static String lastSegment(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static boolean areOneName(Path directory, String first, String second) {
        try {
            Path probe = FilePermissions.createTemporaryFolder(Names.nearestFolder(Names.pathOf(directory, first)));
            Path file = Names.pathOf(probe, lastSegment(first));
            try {
                Files.createFile(file);
                return Files.exists(Names.pathOf(probe, lastSegment(second)));
            } finally {
                Files.deleteIfExists(file);
                Files.delete(probe);
            }
        } catch (IOException _) { // the sync cannot create this name either, and then reports the cause
            return false;
        }
    }
}
