package io.kadmos.platform.files;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.platform.process.NativeCalls;

/**
 * Restricts files to the user of this process. Does nothing on file systems without POSIX permissions, such as on
 * Windows. Blocks.
 */
public final class PrivateFiles {

    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    /** All bits of the group and of others. */
    private static final int UMASK = 077;

    private PrivateFiles() {}

    /**
     * Sets the umask so that every file this process creates is private, including those of RocksDB, which has no
     * setting for this. Returns whether the C library supports it.
     */
    public static boolean byDefault() {
        return NativeCalls.call("umask", UMASK).isPresent();
    }

    /** Creates a private directory if it is missing. Missing parents get the default permissions. */
    public static void makeDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        for (Path each = directory.toAbsolutePath(); each != null; each = each.getParent()) {
            if (Files.exists(each, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(each)) {
                throw new NotDirectoryException(each.toString());
            }
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
            if (isPosix(parent)) {
                Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(DIRECTORY));
                return;
            }
        }
        Files.createDirectory(directory);
    }

    /**
     * Removes other users' permissions from these directories and files, and logs the change. If that is not permitted,
     * as on some shared container volumes, logs one line and leaves the permissions unchanged.
     */
    public static void close(Path directory, Stream<Path> within) throws IOException {
        if (!isPosix(directory)) {
            return;
        }
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(directory);
        try {
            closeOne(directory, DIRECTORY);
            for (Path each : within.toList()) {
                if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
                    closeOne(each, DIRECTORY);
                } else if (Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS)) {
                    closeOne(each, FILE);
                }
            }
        } catch (FileSystemException e) {
            LOG.info("cannot restrict the permissions of {}, which remain {}: {}", directory,
                    PosixFilePermissions.toString(before), e.getMessage());
            return;
        }
        if (!DIRECTORY.containsAll(before)) {
            LOG.info("removed other users' access to {}; the permissions were {}", directory,
                    PosixFilePermissions.toString(before));
        }
    }

    private static void closeOne(Path path, Set<PosixFilePermission> allowed) throws IOException {
        Set<PosixFilePermission> now = Files.getPosixFilePermissions(path);
        Set<PosixFilePermission> rest = EnumSet.noneOf(PosixFilePermission.class);
        rest.addAll(now);
        if (rest.retainAll(allowed)) {
            Files.setPosixFilePermissions(path, rest);
        }
    }

    /** Whether any user may create and replace files in a directory. */
    public static boolean isWorldWritable(Path directory) throws IOException {
        return isPosix(directory)
                && Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
    }

    /** Whether the file system of a path has POSIX permissions. */
    static boolean isPosix(Path path) {
        return Files.getFileAttributeView(path, PosixFileAttributeView.class) != null;
    }
}
