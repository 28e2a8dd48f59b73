package io.kadmos.platform;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files that only the user of this process can read. Where a file system knows no such permissions, as on Windows,
 * nothing happens. Blocks.
 */
public final class PrivateFiles {

    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    /** All bits of the group and of others. */
    private static final int UMASK = 077;

    private PrivateFiles() {}

    /**
     * From now on every file that this process makes is private, those of native libraries as well: RocksDB has no
     * setting for it. Returns whether the C library here supports that.
     */
    @SuppressWarnings("restricted")
    public static boolean byDefault() {
        Linker linker = Linker.nativeLinker();
        Optional<MemorySegment> umask = linker.defaultLookup().find("umask");
        if (umask.isEmpty()) {
            return false;
        }
        try {
            int _ = (int) linker.downcallHandle(umask.get(), FunctionDescriptor.of(ValueLayout.JAVA_INT,
                    ValueLayout.JAVA_INT)).invokeExact(UMASK);
            return true;
        } catch (Error e) {
            throw e;
        } catch (Throwable thrown) { // what a method handle declares
            throw new IllegalStateException("umask cannot be called", thrown);
        }
    }

    /** Makes a directory, and those above it as they usually are, where they are missing. */
    static void makeDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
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
     * Takes from all other users what they may do with these directories and files, and says so. Where this user may
     * not do that, as on some volumes that containers share, it says so once and leaves them.
     */
    static void close(Path directory, Stream<Path> within) throws IOException {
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
            LOG.info("the permissions of {} stay as they are, {}: {}", directory,
                    PosixFilePermissions.toString(before), e.getMessage());
            return;
        }
        if (!DIRECTORY.containsAll(before)) {
            LOG.info("{} is closed to other users now; before it was {}", directory,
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
    static boolean isWorldWritable(Path directory) throws IOException {
        return isPosix(directory)
                && Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
    }

    /** Whether the file system of a path has POSIX permissions. */
    static boolean isPosix(Path path) {
        return Files.getFileAttributeView(path, PosixFileAttributeView.class) != null;
    }
}
