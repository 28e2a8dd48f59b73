package io.kadmos.cli.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.TemporaryFile;
import io.kadmos.cli.common.Terminal;
import io.kadmos.format.Digests;

/**
 * The hidden file that a backup writes before it is renamed into place. Only its owner can read it.
 *
 * <p>
 * A killed process leaves the file behind, and the next backup may need the space. To show that it is running, a
 * backup locks an empty file of the same name, with another suffix, for as long as the hidden file exists. A lock on
 * the hidden file itself would end whenever the process closes that file.
 *
 * <p>
 * A free lock proves nothing about another host or mount, because some network shares keep their locks local. Both
 * names therefore contain the <i>scope</i> of the lock: the running kernel and the mounted file system. A file of the
 * same scope is abandoned as soon as its lock is free. Any other file must also have stopped growing long ago.
 */
final class UnfinishedBackup implements Closeable {

    private static final String PREFIX = ".kadmos-backup-";
    private static final String DATA_SUFFIX = ".tmp";
    private static final String LOCK_SUFFIX = ".lock";
    /** A backup that receives nothing fails after its retry time, which is at most ten minutes. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final int SCOPE_BYTES = 8;

    private final TemporaryFile data;
    private final @Nullable Lock lock;

    private enum LockState {
        HELD, FREE, UNKNOWN
    }

    private record Lock(TemporaryFile file, FileChannel channel) implements Closeable {

        boolean acquire() {
            try {
                return channel.tryLock() != null;
            } catch (IOException _) { // the file system has no locks
                return false;
            }
        }

        @Override
        public void close() throws IOException {
            try (file) {
                channel.close();
            }
        }
    }

    private UnfinishedBackup(Path data, @Nullable Lock lock) {
        this.data = new TemporaryFile(data);
        this.lock = lock;
    }

    /** Creates the file. Its name has a scope only if the lock was acquired first. */
    static UnfinishedBackup in(Path directory) throws IOException {
        Optional<String> scope = scopeOf(directory);
        if (scope.isPresent()) {
            TemporaryFile file = new TemporaryFile(Files.createTempFile(directory, PREFIX, scope.get() + LOCK_SUFFIX));
            Lock lock = new Lock(file, FileChannel.open(file.path(), StandardOpenOption.WRITE));
            try {
                if (lock.acquire()) {
                    return new UnfinishedBackup(Files.createFile(withSuffix(file.path(), DATA_SUFFIX),
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))), lock);
                }
            } catch (IOException e) {
                lock.close();
                throw e;
            }
            lock.close();
        }
        return new UnfinishedBackup(Files.createTempFile(directory, PREFIX, DATA_SUFFIX), null);
    }

    Path path() {
        return data.path();
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            data.close();
        }
    }

    /** Deletes the files of killed backups, and returns those that held data. A failure must not prevent a backup. */
    static List<Path> deleteAbandoned(Path directory, Terminal terminal) {
        List<Path> deleted = new ArrayList<>();
        for (Path file : listIn(directory, terminal)) {
            try {
                if (file.toString().endsWith(DATA_SUFFIX) && isAbandoned(file, directory)) {
                    Files.delete(file);
                    deleted.add(file);
                    Files.deleteIfExists(withSuffix(file, LOCK_SUFFIX));
                } else if (file.toString().endsWith(LOCK_SUFFIX) && Files.notExists(withSuffix(file, DATA_SUFFIX))
                        && isOld(file, directory)) {
                    Files.delete(file);
                }
            } catch (NoSuchFileException _) { // its backup has ended, or another backup was faster
            } catch (IOException e) {
                terminal.warn(Failure.cannot("delete the abandoned file " + file, e).getMessage());
            }
        }
        return deleted;
    }

    private static List<Path> listIn(Path directory, Terminal terminal) {
        try {
            return BackupSeries.regularFilesIn(directory).stream()
                    .filter(file -> String.valueOf(file.getFileName()).startsWith(PREFIX)).toList();
        } catch (NoSuchFileException _) { // which the backup reports
            return List.of();
        } catch (IOException e) {
            terminal.warn(Failure.cannot("look for the files of killed backups in " + directory, e).getMessage());
            return List.of();
        }
    }

    private static boolean isAbandoned(Path file, Path directory) throws IOException {
        return switch (stateOf(withSuffix(file, LOCK_SUFFIX))) {
            case HELD -> false;
            case FREE -> scopeOf(directory).filter(scope -> file.toString().endsWith(scope + DATA_SUFFIX)).isPresent()
                    || isOld(file, directory);
            case UNKNOWN -> isOld(file, directory);
        };
    }

    private static LockState stateOf(Path lock) {
        if (!Files.isRegularFile(lock, LinkOption.NOFOLLOW_LINKS)) {
            return LockState.UNKNOWN;
        }
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.READ)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null ? LockState.HELD : LockState.FREE;
        } catch (OverlappingFileLockException _) { // by this process
            return LockState.HELD;
        } catch (IOException _) { // the file belongs to another user, or the file system has no locks
            return LockState.UNKNOWN;
        }
    }

    /** Also asks the file system for its time, because the clock of this host may be ahead of a file server's. */
    private static boolean isOld(Path file, Path directory) throws IOException {
        Instant abandonedAt = Files.getLastModifiedTime(file).toInstant().plus(ABANDONED_AFTER);
        if (abandonedAt.isAfter(Instant.now())) {
            return false;
        }
        try (TemporaryFile probe = new TemporaryFile(Files.createTempFile(directory, PREFIX, LOCK_SUFFIX))) {
            return abandonedAt.isBefore(Files.getLastModifiedTime(probe.path()).toInstant());
        } catch (IOException _) { // the volume is too full even for an empty file
            return true;
        }
    }

    /** A part of a file name that is equal only for processes which see each other's locks. Empty except on Linux. */
    private static Optional<String> scopeOf(Path directory) {
        try {
            String mount = Files.readString(BOOT_ID) + Files.getAttribute(directory, "unix:dev");
            return Optional.of("." + HexFormat.of().formatHex(Digests.of("SHA-256", mount), 0, SCOPE_BYTES));
        } catch (IOException | UnsupportedOperationException _) {
            return Optional.empty();
        }
    }

    private static Path withSuffix(Path file, String suffix) {
        String name = String.valueOf(file.getFileName());
        return file.resolveSibling(name.substring(0, name.lastIndexOf('.')) + suffix);
    }
}
