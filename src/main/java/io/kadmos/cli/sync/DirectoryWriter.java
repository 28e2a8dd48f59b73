package io.kadmos.cli.sync;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.Change;

/**
 * Applies one list of changes to a directory. It first downloads all new contents into temporary files, so that an
 * outage or a full disk leaves every file as it was, and only then deletes and renames.
 */
final class DirectoryWriter {

    /** The names of the temporary files, which no command treats as content. */
    static final String TEMPORARY_NAME = "\\.kadmos-[0-9]+\\.tmp";

    private static final int OWNER = 0b111_000_000;
    private static final int READABLE = 0b100_100_100;

    private final Path root;
    private final int mode;
    private final Terminal terminal;
    private final boolean hasModes;
    /** The temporary file of each name. A signal deletes them on another thread. */
    private final Map<String, Path> staged = new ConcurrentHashMap<>();
    private boolean isDiscarded;

    DirectoryWriter(Path directory, int mode, Terminal terminal) throws IOException {
        this.mode = mode;
        this.terminal = terminal;
        this.hasModes = directory.getFileSystem().supportedFileAttributeViews().contains("unix");
        createFolder(directory.toAbsolutePath());
        this.root = directory.toRealPath();
    }

    Map<String, String> apply(List<Change> changes) throws IOException {
        Thread cleanup = new Thread(this::discardStaged);
        Runtime.getRuntime().addShutdownHook(cleanup);
        try {
            for (Change change : changes) {
                if (change.wanted() != null) {
                    stage(change, change.wanted());
                    terminal.progress((double) staged.size() / changes.size(), staged.size() + " files downloaded");
                }
            }
            for (Change change : changes) {
                if (change.present() instanceof FileItem file) {
                    file.requireUnchanged();
                }
            }
            return commit(changes);
        } finally {
            discardStaged();
            try {
                Runtime.getRuntime().removeShutdownHook(cleanup);
            } catch (IllegalStateException _) { // a signal is already ending the process
            }
        }
    }

    /** A signal during the renames waits for their end. */
    private synchronized void discardStaged() {
        isDiscarded = true;
        for (Path file : staged.values()) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                terminal.warn(Failure.cannot("delete " + file, e).getMessage());
            }
        }
    }

    /** The temporary file is in the nearest folder that exists, because a rename cannot leave its file system. */
    private void stage(Change change, SyncItem wanted) throws IOException {
        Path target = DirectorySide.pathOf(root, change.name());
        try (InputStream in = wanted.open()) {
            Path file = Files.createTempFile(nearestFolder(target), ".kadmos-", ".tmp");
            staged.put(change.name(), file);
            try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                in.transferTo(Channels.newOutputStream(out));
                if (change.present() != null) { // a crash must leave the old or the new content
                    out.force(true);
                }
            }
            if (hasModes && change.present() != null) {
                copyOwnerAndMode(target, file);
            } else if (hasModes) {
                Files.setAttribute(file, "unix:mode", mode);
            }
        } catch (IOException e) {
            throw Failure.cannot("write " + target + ", so nothing was changed", e);
        }
    }

    /** Also verifies that the path stays inside the directory, in case a link has appeared since the scan. */
    private Path nearestFolder(Path target) throws IOException {
        Path folder = parent(target);
        while (!Files.isDirectory(folder)) {
            folder = parent(folder);
        }
        if (!folder.toRealPath().startsWith(root)) {
            throw new Failure(target + " must be inside the directory, and must not lead through a symbolic link");
        }
        return folder;
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private void copyOwnerAndMode(Path from, Path to) throws IOException {
        Map<String, Object> old = Files.readAttributes(from, "unix:mode,uid,gid", LinkOption.NOFOLLOW_LINKS);
        for (String id : List.of("gid", "uid")) {
            try {
                if (!Files.getAttribute(to, "unix:" + id).equals(old.get(id))) {
                    Files.setAttribute(to, "unix:" + id, old.get(id), LinkOption.NOFOLLOW_LINKS);
                }
            } catch (FileSystemException e) {
                terminal.warn("cannot keep the " + id + " of " + from + ": " + e.getReason());
            }
        }
        Files.setAttribute(to, "unix:mode", old.get("mode"));
    }

    /** Deletes come first, because a file may give way to a folder of the same name. */
    private synchronized Map<String, String> commit(List<Change> changes) throws IOException {
        if (isDiscarded) {
            throw new Failure("interrupted; nothing was changed");
        }
        List<Path> removed = changes.stream().filter(change -> change.wanted() == null)
                .map(change -> DirectorySide.pathOf(root, change.name())).toList();
        for (Path file : removed) {
            Files.delete(nearestFolder(file).resolve(file.getFileName()));
        }
        Map<String, String> versions = new HashMap<>();
        for (Change change : changes) {
            Path file = staged.get(change.name());
            if (file != null) {
                Path target = DirectorySide.pathOf(root, change.name());
                if (change.present() == null) {
                    makeRoom(target);
                }
                versions.put(change.name(), FileItem.of(file).version());
                Files.move(file, nearestFolder(target).resolve(target.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                staged.remove(change.name());
            }
        }
        for (Path file : removed) {
            deleteEmptyFolders(parent(file));
        }
        return versions;
    }

    /** Creates the folders above a new file, and deletes empty folders in its place. */
    private void makeRoom(Path target) throws IOException {
        if (!nearestFolder(target).equals(parent(target))) {
            createFolder(parent(target));
        }
        if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> inside = Files.walk(target)) {
            for (Path folder : inside.sorted(Comparator.reverseOrder()).toList()) {
                if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
                    throw new Failure(Failure.CONDITION_FAILED, "cannot create " + target + ": another writer has"
                            + " created it, or the file system does not tell its name from another one");
                }
                Files.delete(folder);
            }
        }
    }

    /** Creates a folder and its missing parents, with execute permission wherever the files have read permission. */
    private void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createFolder(parent(folder));
            Files.createDirectory(folder);
            if (hasModes) {
                Files.setAttribute(folder, "unix:mode", OWNER | mode | (mode & READABLE) >> 2);
            }
        }
    }

    private void deleteEmptyFolders(Path innermost) throws IOException {
        try {
            for (Path folder = innermost; !folder.equals(root)
                    && Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS); folder = parent(folder)) {
                Files.delete(folder);
            }
        } catch (DirectoryNotEmptyException _) { // this folder and those above it are still in use
        }
    }
}
