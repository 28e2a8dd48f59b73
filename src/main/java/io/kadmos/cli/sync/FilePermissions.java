package io.kadmos.cli.sync;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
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
    private static final int GROUP = 0b000_111_000;
    private static final int OTHERS = 0b000_000_111;
    private static final int READABLE = 0b100_100_100;
    private static final int SET_GROUP_ID = 1 << 10;
    private static final int ALL_BITS = (1 << 12) - 1;

    private final int mode;
    private final Terminal terminal;
    /** The unfinished replacements that could not get the ACL of the old file. */
    private final Set<Path> withoutAcl = new HashSet<>();
    private final Set<String> warned = new HashSet<>();

    /** The mode is that of new files. */
    FilePermissions(int mode, Terminal terminal) {
        this.mode = mode;
        this.terminal = terminal;
    }

    /** Only this user can enter the folder, so nobody can open a file in it before the file has its permissions. */
    static Path createTemporaryFolder(Path parent) throws IOException {
        Path folder = parent.resolve(".kadmos-" + ThreadLocalRandom.current().nextLong(Long.MAX_VALUE) + ".tmp");
        if (!HAS_MODES) {
            return Files.createDirectory(folder);
        }
        Files.createDirectory(folder, attributeOf(OWNER));
        if ((get("mode", folder) & OWNER) != OWNER) { // a umask such as 177 is meant for files
            Files.setAttribute(folder, "unix:mode", get("mode", folder) | OWNER);
        }
        return folder;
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
            withoutAcl.add(file);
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

    /**
     * Gives a written file the owner and mode of the target that it replaces, or else the mode of new files. Without
     * the old group or ACL, the group's bits would admit other users, so they then allow only what everybody may do.
     */
    void finish(Path file, Path target, boolean replaces) throws IOException {
        boolean lacksAcl = withoutAcl.remove(file);
        if (HAS_MODES && replaces) {
            set("gid", get("gid", target), file, target);
            set("uid", get("uid", target), file, target);
            int old = get("mode", target);
            boolean hasOtherGroup = lacksAcl || get("gid", file) != get("gid", target);
            set("mode", hasOtherGroup ? old & (~GROUP | (old & OTHERS) << 3) : old, file, target);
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
        Files.createDirectory(folder, attributeOf(wanted));
        set("mode", wanted | (get("mode", folder) & SET_GROUP_ID), folder, folder);
    }

    private static FileAttribute<Set<PosixFilePermission>> attributeOf(int bits) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(IntStream.range(0, LETTERS.length())
                .mapToObj(i -> (bits >> (LETTERS.length() - 1 - i) & 1) == 0 ? "-" : LETTERS.substring(i, i + 1))
                .collect(Collectors.joining())));
    }

    private static int get(String name, Path file) throws IOException {
        int value = (Integer) Files.getAttribute(file, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
        return name.equals("mode") ? value & ALL_BITS : value; // a mode also has the type of its file
    }

    private void set(String name, int value, Path file, Path shown) throws IOException {
        String reason = "it does not take effect";
        try {
            if (get(name, file) == value) {
                return;
            }
            Files.setAttribute(file, "unix:" + name, value);
        } catch (FileSystemException e) {
            reason = Objects.requireNonNullElse(e.getReason(), "permission denied");
        }
        if (get(name, file) != value) {
            warnOnce(name, "cannot set the " + name + " of " + shown + ", and perhaps of further files: " + reason);
        }
    }

    private void warnOnce(String subject, String message) {
        if (warned.add(subject)) {
            terminal.warn(message);
        }
    }
}
