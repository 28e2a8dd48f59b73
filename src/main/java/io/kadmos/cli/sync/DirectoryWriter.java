package io.kadmos.cli.sync;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.dht.text.Counts;

/**
 * Applies one list of changes to a directory. It first downloads all new contents into temporary files and flushes
 * them, so that an outage, a full disk or a power failure leaves every file whole, and only then deletes and renames.
 */
final class DirectoryWriter {

    /** The names of the temporary folders, which no command treats as content. */
    static final String TEMPORARY_NAME = "\\.kadmos-[0-9]+\\.tmp";

    /** Concurrent flushes share the commits of the file system's journal. */
    private static final int MAX_CONCURRENT_FLUSHES = 32;

    private final Path root;
    private final FilePermissions permissions;
    private final Terminal terminal;
    /** The temporary file of each name, and the temporary folder inside each folder. A signal deletes them. */
    private final Map<String, Path> staged = new HashMap<>();
    private final Map<Path, Path> temporaryFolders = new HashMap<>();
    private final Set<Path> changedFolders = new HashSet<>();
    /** The entries of the folders above new files, as the file system spells them. */
    private final Map<Path, Set<Path>> entries = new HashMap<>();
    private boolean isDiscarded;

    DirectoryWriter(Path directory, FilePermissions permissions, Terminal terminal) throws IOException {
        this.permissions = permissions;
        this.terminal = terminal;
        createFolder(directory.toAbsolutePath());
        this.root = directory.toRealPath();
    }

    /** Once all files have changed, nothing fails, so that the caller always learns of the new state. */
    Map<String, String> apply(List<Change> changes) throws IOException {
        Thread cleanup = new Thread(this::discardStaged);
        Runtime.getRuntime().addShutdownHook(cleanup);
        Map<String, String> versions;
        try {
            stageAll(changes);
            versions = commit(changes);
        } finally {
            discardStaged();
            try {
                Runtime.getRuntime().removeShutdownHook(cleanup);
            } catch (IllegalStateException _) { // a signal is already ending the process
            }
        }
        changes.stream().filter(change -> change.wanted() == null).map(change -> Names.parent(pathOf(change)))
                .distinct().forEach(this::deleteEmptyFolders);
        if (FilePermissions.HAS_MODES) { // on Windows, Java cannot open a folder
            flush(changedFolders.stream().filter(Files::isDirectory).toList(), StandardOpenOption.READ).ifPresent(
                    failure -> terminal.warn(failure.getMessage() + "; a power failure can undo the changes"));
        }
        return versions;
    }

    private Path pathOf(Change change) {
        return Names.pathOf(root, change.name());
    }

    /** A signal during the renames waits for their end. */
    private synchronized void discardStaged() {
        isDiscarded = true;
        for (Path file : Stream.concat(staged.values().stream(), temporaryFolders.values().stream()).toList()) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                terminal.warn(Failure.cannot("delete " + file, e).getMessage());
            }
        }
    }

    private void requireNoSignal() {
        if (isDiscarded) {
            throw new Failure("interrupted; nothing was changed");
        }
    }

    private void stageAll(List<Change> changes) throws IOException {
        for (Change change : changes) {
            if (change.wanted() != null) {
                try (InputStream in = change.wanted().open();
                        OutputStream out = Files.newOutputStream(createStaged(change), StandardOpenOption.WRITE,
                                StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS)) {
                    in.transferTo(out);
                } catch (IOException e) {
                    throw Failure.cannot("write " + pathOf(change) + ", so nothing was changed", e);
                }
                terminal.progress((double) staged.size() / changes.size(),
                        Counts.of(staged.size(), "file") + " downloaded");
            }
        }
        flush(staged.values(), StandardOpenOption.WRITE).ifPresent(failure -> {
            throw new Failure("nothing was changed: " + failure.getMessage());
        });
        for (Change change : changes) {
            if (change.present() instanceof FileItem file) {
                file.requireUnchanged();
            }
            Path file = staged.get(change.name());
            if (file != null) {
                permissions.finish(file, pathOf(change), change.present() != null);
            }
        }
    }

    /** The temporary file is below the nearest folder that exists, because a rename cannot leave its file system. */
    private synchronized Path createStaged(Change change) throws IOException {
        requireNoSignal();
        Path folder = nearestFolder(pathOf(change));
        if (!temporaryFolders.containsKey(folder)) {
            temporaryFolders.put(folder, FilePermissions.createTemporaryFolder(folder));
        }
        Path file = Objects.requireNonNull(temporaryFolders.get(folder)).resolve(String.valueOf(staged.size()));
        staged.put(change.name(), file);
        if (change.present() instanceof FileItem old) {
            old.requireUnchanged();
            permissions.createReplacement(old.path(), file);
            return file;
        }
        return Files.createFile(file);
    }

    /** Writes files or folders to the disk, and returns the first failure. */
    private static Optional<Failure> flush(Collection<Path> paths, StandardOpenOption access) {
        return paths.stream().gather(Gatherers.mapConcurrent(MAX_CONCURRENT_FLUSHES, path -> {
            try (FileChannel channel = FileChannel.open(path, access)) {
                channel.force(true);
                return Optional.<Failure>empty();
            } catch (IOException e) {
                return Optional.of(Failure.cannot("flush " + path, e));
            }
        })).flatMap(Optional::stream).findFirst();
    }

    /** Also verifies that the path stays inside the directory, in case a link has appeared since the scan. */
    private Path nearestFolder(Path target) throws IOException {
        Path folder = Names.nearestFolder(target);
        if (!folder.toRealPath().startsWith(root)) {
            throw new Failure(target + " must be inside the directory, and must not lead through a symbolic link");
        }
        return folder;
    }

    /** Deletes come first, because a file may give way to a folder of the same name. */
    private synchronized Map<String, String> commit(List<Change> changes) {
        requireNoSignal();
        Map<String, String> versions = new HashMap<>();
        List<String> removed = new ArrayList<>();
        for (Change change : changes.stream().sorted(Comparator.comparing(each -> each.wanted() != null)).toList()) {
            Path target = pathOf(change);
            try {
                if (change.wanted() == null) {
                    Files.delete(nearestFolder(target).resolve(target.getFileName()));
                    removed.add(change.name());
                } else {
                    versions.put(change.name(), rename(change, target));
                }
                changedFolders.add(Names.parent(target));
            } catch (IOException | Failure e) {
                Failure failure = e instanceof IOException cause
                        ? Failure.cannot((change.wanted() == null ? "delete " : "write ") + target, cause)
                        : (Failure) e;
                throw versions.isEmpty() && removed.isEmpty()
                        ? new Failure(Failure.exitCode(failure), "nothing was changed: " + failure.getMessage())
                        : new MixedDirectory(failure.getMessage(), versions.keySet().stream().sorted().toList(),
                                removed);
            }
        }
        return versions;
    }

    /** Returns the version of the new file. */
    private String rename(Change change, Path target) throws IOException {
        if (change.present() == null) {
            makeRoom(target);
        }
        Path file = Objects.requireNonNull(staged.get(change.name()));
        String version = FileItem.of(file).version();
        Files.move(file, nearestFolder(target).resolve(target.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        staged.remove(change.name());
        return version;
    }

    /** Creates the folders above a new file, and deletes empty folders in its place. */
    private void makeRoom(Path target) throws IOException {
        correctSpelling(nearestFolder(target));
        createFolder(Names.parent(target));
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

    /**
     * Renames a folder, and those above it, if a file system that ignores case knows it by another spelling. No file
     * stays in such a folder, because {@link NameCollisions} would have refused the sync.
     */
    private void correctSpelling(Path folder) throws IOException {
        if (folder.equals(root)) {
            return;
        }
        Path parent = Names.parent(folder);
        correctSpelling(parent);
        if (!entries.containsKey(parent)) {
            try (Stream<Path> listed = Files.list(parent)) {
                entries.put(parent, listed.collect(Collectors.toCollection(HashSet::new)));
            }
        }
        if (Objects.requireNonNull(entries.get(parent)).add(folder)) {
            Path aside = FilePermissions.createTemporaryFolder(parent);
            Files.delete(aside);
            Files.move(folder, aside, StandardCopyOption.ATOMIC_MOVE);
            Files.move(aside, folder, StandardCopyOption.ATOMIC_MOVE);
            changedFolders.add(parent);
        }
    }

    private void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Path parent = Names.parent(folder);
            createFolder(parent);
            permissions.createFolder(folder);
            changedFolders.add(parent);
            Optional.ofNullable(entries.get(parent)).ifPresent(known -> known.add(folder));
        }
    }

    private void deleteEmptyFolders(Path folder) {
        if (folder.equals(root) || !Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try {
            Files.delete(folder);
            changedFolders.add(Names.parent(folder));
            deleteEmptyFolders(Names.parent(folder));
        } catch (DirectoryNotEmptyException _) { // this folder and those above it are still in use
        } catch (IOException e) {
            terminal.warn(Failure.cannot("delete the folder " + folder, e).getMessage());
        }
    }
}
