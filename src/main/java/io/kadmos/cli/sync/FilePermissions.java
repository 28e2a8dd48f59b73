package io.kadmos.cli.sync;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;

/**
 * Gives the files and folders of a sync their permissions. If the user may not set one, or the file system has none,
 * it warns once and continues.
 */
final class FilePermissions {

    static final boolean HAS_MODES = FileSystems.getDefault().supportedFileAttributeViews().contains("unix");

    private static final String LETTERS = "rwxrwxrwx";
    private static final int OWNER = 0b111_000_000;
    private static final int READABLE = 0b100_100_100;
    private static final int SET_GROUP_ID = 1 << 10;
    private static final int ALL_BITS = (1 << 12) - 1;

    private final int mode;
    private final Terminal terminal;
    private final Set<String> warned = new HashSet<>();

    /** The mode is that of new files. */
    FilePermissions(int mode, Terminal terminal) {
        this.mode = mode;
        this.terminal = terminal;
    }

    /**
     * Creates a writable file that will replace another one. Only a copy gets the ACL and the other extended
     * attributes, because Java has no other access to them. The caller must overwrite its content.
     */
    void createReplacement(Path old, Path file) throws IOException {
        Files.createFile(file);
        try {
            Files.newInputStream(old, LinkOption.NOFOLLOW_LINKS).close();
            Files.setLastModifiedTime(file, Files.getLastModifiedTime(old));
        } catch (FileSystemException e) { // the copy needs both; without owners, a volume refuses to set the time
            warnOnce("ACL", Failure.cannot("keep the ACL of " + old + ", if it has one", e).getMessage());
            return;
        }
        Files.copy(old, file, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING,
                LinkOption.NOFOLLOW_LINKS);
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw Synchronizer.interference(old.toString());
        }
        if (HAS_MODES && !Files.isWritable(file)) {
            set("mode", get("mode", file) | OWNER, file, old);
        }
    }

    /** Gives a written file the owner and mode of the target that it replaces, or else the mode of new files. */
    void finish(Path file, Path target, boolean replaces) throws IOException {
        if (HAS_MODES && replaces) {
            Map<String, Object> old = Files.readAttributes(target, "unix:mode,uid,gid", LinkOption.NOFOLLOW_LINKS);
            for (String name : List.of("gid", "uid", "mode")) {
                set(name, (Integer) Objects.requireNonNull(old.get(name)), file, target);
            }
        } else if (HAS_MODES) {
            set("mode", mode, file, target);
        }
    }

    /**
     * Creates a folder with execute permission wherever new files have read permission, and with the set-group-ID bit
     * that it inherits. It avoids chmod unless the umask requires it, because chmod clears that bit for a user outside
     * the group.
     */
    void createFolder(Path folder) throws IOException {
        if (!HAS_MODES) {
            Files.createDirectory(folder);
            return;
        }
        int wanted = OWNER | mode | (mode & READABLE) >> 2;
        String letters = IntStream.range(0, LETTERS.length())
                .mapToObj(i -> (wanted >> (LETTERS.length() - 1 - i) & 1) == 0 ? "-" : LETTERS.substring(i, i + 1))
                .collect(Collectors.joining());
        Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(letters)));
        set("mode", wanted | (get("mode", folder) & SET_GROUP_ID), folder, folder);
    }

    private static int get(String name, Path file) throws IOException {
        return significant(name, (Integer) Files.getAttribute(file, "unix:" + name));
    }

    /** A mode also has the type of its file. */
    private static int significant(String name, int value) {
        return name.equals("mode") ? value & ALL_BITS : value;
    }

    private void set(String name, int value, Path file, Path shown) throws IOException {
        String reason = "it does not take effect";
        try {
            if (get(name, file) == significant(name, value)) {
                return;
            }
            Files.setAttribute(file, "unix:" + name, value);
        } catch (FileSystemException e) {
            reason = Objects.requireNonNullElse(e.getReason(), "permission denied");
        }
        if (get(name, file) != significant(name, value)) {
            warnOnce(name, "cannot set the " + name + " of " + shown + ", and perhaps of further files: " + reason);
        }
    }

    private void warnOnce(String subject, String message) {
        if (warned.add(subject)) {
            terminal.warn(message);
        }
    }
}
