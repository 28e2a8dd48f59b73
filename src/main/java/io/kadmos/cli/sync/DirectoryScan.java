package io.kadmos.cli.sync;

import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import io.kadmos.cli.sync.SyncSide.State;

/** One walk through a directory. Whatever is no regular file or folder becomes untouchable, with what it is. */
final class DirectoryScan extends SimpleFileVisitor<Path> {

    static final String EXCLUDED = "something that is excluded";
    static final String LINK = "a symbolic link";
    static final String UNREADABLE = "something that cannot be read";
    /** The link through which Kubernetes switches all files of a ConfigMap or Secret volume at once. */
    static final String VOLUME_DATA = "..data";

    private static final String FOREIGN_LINK = "a link whose target is missing, excluded or outside the source";

    private final Path root;
    private final int rootLength;
    private final Predicate<String> isExcluded;
    private final Role role;
    private final boolean isFollowedVolume;
    private final State state = new State();
    private final List<String> repositories = new ArrayList<>();

    enum Role {
        DESTINATION, SOURCE, SOURCE_WITH_LINKS
    }

    private DirectoryScan(Path root, Predicate<String> isExcluded, Role role) {
        this.root = root;
        this.rootLength = root.toUri().getPath().length();
        this.isExcluded = isExcluded;
        this.role = role;
        this.isFollowedVolume = role == Role.SOURCE_WITH_LINKS && Files.isSymbolicLink(root.resolve(VOLUME_DATA));
    }

    /** Walks through a real path. */
    static DirectoryScan of(Path root, Predicate<String> isExcluded, Role role) throws IOException {
        DirectoryScan scan = new DirectoryScan(root, isExcluded, role);
        Files.walkFileTree(root, role == Role.SOURCE_WITH_LINKS ? Set.of(FileVisitOption.FOLLOW_LINKS) : Set.of(),
                Integer.MAX_VALUE, scan);
        return scan;
    }

    State state() {
        return state;
    }

    /** The folders that contain {@code .git}, each with its final slash. The directory itself has the empty name. */
    List<String> repositories() {
        return repositories;
    }

    private String nameOf(Path path) {
        return path.toUri().getPath().substring(rootLength).replaceFirst("/\\z", "");
    }

    /** Records the path as untouchable if it is excluded. In a volume, the names with two dots belong to Kubernetes. */
    private boolean skips(String name, boolean isFolder) {
        if (("/" + name).endsWith("/.git")) {
            repositories.add(name.substring(0, name.length() - ".git".length()));
        }
        boolean skips = !name.isEmpty()
                && (isExcluded.test(isFolder ? name + "/" : name) || (isFollowedVolume && name.startsWith("..")));
        if (skips) {
            state.untouchable().put(name, EXCLUDED);
        }
        return skips;
    }

    private Path real(Path path) throws IOException {
        return role == Role.SOURCE_WITH_LINKS ? path.toRealPath() : path;
    }

    private boolean isForeign(Path real, boolean isFolder) {
        return role == Role.SOURCE_WITH_LINKS && !real.equals(root)
                && (!real.startsWith(root) || isExcluded.test(nameOf(real) + (isFolder ? "/" : "")));
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
        String name = nameOf(folder);
        if (skips(name, true)) {
            return FileVisitResult.SKIP_SUBTREE;
        }
        if (isForeign(real(folder), true)) {
            state.untouchable().put(name, FOREIGN_LINK);
            return FileVisitResult.SKIP_SUBTREE;
        }
        return FileVisitResult.CONTINUE;
    }

    /** A pattern for folders also excludes a link, unless the link leads to a file. */
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        String name = nameOf(file);
        if (skips(name, attributes.isSymbolicLink() && !Files.isRegularFile(file))) {
            return FileVisitResult.CONTINUE;
        }
        Path real = attributes.isRegularFile() ? real(file) : file;
        if (attributes.isSymbolicLink()) {
            state.untouchable().put(name, role == Role.SOURCE_WITH_LINKS ? FOREIGN_LINK : LINK);
        } else if (!attributes.isRegularFile()) {
            state.untouchable().put(name, "a special file");
        } else if (name.contains("\uFFFD") && !Names.pathOf(root, name).equals(file)) {
            state.untouchable().put(name, "a file whose name is not UTF-8");
        } else if (isForeign(real, false)) {
            state.untouchable().put(name, FOREIGN_LINK);
        } else {
            state.items().put(name, FileItem.of(real, attributes));
        }
        return FileVisitResult.CONTINUE;
    }

    /** Other programs may create and delete their own files in a destination, or keep them private. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
        String name = nameOf(file);
        if (name.isEmpty()) {
            throw failure;
        }
        if (skips(name, true)) {
            return FileVisitResult.CONTINUE;
        }
        if (!(failure instanceof NoSuchFileException)) {
            state.untouchable().put(name, failure instanceof FileSystemLoopException ? "a loop of links" : UNREADABLE);
        } else if (role != Role.DESTINATION) {
            throw Synchronizer.interference(file.toString());
        }
        return FileVisitResult.CONTINUE;
    }
}
