package io.kadmos.cli.sync;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Request;

/**
 * The regular files below a directory. It follows no symbolic link below the directory. Names and paths are converted
 * through URIs, which makes them UTF-8 in every locale, also in that of a cron job.
 *
 * @param mode the permissions of new files
 */
record DirectorySide(Path directory, Predicate<String> isExcluded, int mode, Terminal terminal) implements SyncSide {

    private static final int MAX_SEGMENT_BYTES = 255;
    private static final String EXCLUDED = "something that is excluded";

    static Path pathOf(Path root, String name) {
        return Path.of(URI.create(root.toUri().toString().replaceFirst("/?$", "/")
                + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/")));
    }

    @Override
    public State readSource() throws IOException {
        if (Files.notExists(directory)) {
            throw new Failure(Failure.NOT_FOUND, "nothing was changed: the source " + directory + " must exist");
        }
        State state = readDestination();
        state.untouchable().values().removeIf(EXCLUDED::equals);
        if (!state.untouchable().isEmpty()) {
            throw new Failure("nothing was changed: the source must have only regular files, so remove these or leave"
                    + " them out with --exclude: " + Synchronizer.some(state.untouchable().entrySet().stream()
                            .map(each -> each.getKey() + " (" + each.getValue() + ")").toList()));
        }
        return state;
    }

    @Override
    public State readDestination() throws IOException {
        State state = new State();
        if (Files.notExists(directory)) {
            return state;
        }
        Path root = directory.toRealPath();
        if (!Files.isDirectory(root)) {
            throw Failure.usage(directory + " must be a directory; for a single file, use kadmos put or kadmos get");
        }
        Files.walkFileTree(root, new Scan(root, root.toUri().getPath().length(), isExcluded, state));
        return state;
    }

    private static final class Scan extends SimpleFileVisitor<Path> {

        private final Path root;
        private final int rootLength;
        private final Predicate<String> isExcluded;
        private final State state;

        Scan(Path root, int rootLength, Predicate<String> isExcluded, State state) {
            this.root = root;
            this.rootLength = rootLength;
            this.isExcluded = isExcluded;
            this.state = state;
        }

        private String nameOf(Path path) {
            return path.toUri().getPath().substring(rootLength).replaceFirst("/\\z", "");
        }

        /** Records the path as untouchable if it is excluded. */
        private boolean skips(String name, boolean isFolder) {
            boolean skips = !name.isEmpty() && isExcluded.test(isFolder ? name + "/" : name);
            if (skips) {
                state.untouchable().put(name, EXCLUDED);
            }
            return skips;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return skips(nameOf(folder), true) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String name = nameOf(file);
            if (skips(name, attributes.isSymbolicLink())) {
                return FileVisitResult.CONTINUE;
            }
            if (!attributes.isRegularFile()) {
                state.untouchable().put(name, attributes.isSymbolicLink() ? "a symbolic link" : "a special file");
            } else if (name.contains("\uFFFD") && !pathOf(root, name).equals(file)) {
                state.untouchable().put(name, "a file whose name is not UTF-8");
            } else {
                state.items().put(name, FileItem.of(file, attributes));
            }
            return FileVisitResult.CONTINUE;
        }

        /** An excluded folder, such as lost+found, need not be readable. */
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            return skips(nameOf(file), true) ? FileVisitResult.CONTINUE : super.visitFileFailed(file, failure);
        }
    }

    @Override
    public Map<String, String> refusals(List<Change> changes, State present) {
        NavigableMap<String, String> remaining = new TreeMap<>();
        present.items().keySet().forEach(name -> remaining.put(name, "a file that stays"));
        changes.forEach(change -> remaining.compute(change.name(), (_, _) -> change.wanted() == null ? null : "a key"));
        remaining.putAll(present.untouchable());
        Map<String, String> refusals = new HashMap<>();
        changes.stream().filter(change -> change.wanted() != null).map(Change::name)
                .forEach(name -> refusal(name, remaining).ifPresent(reason -> refusals.put(name, reason)));
        return refusals;
    }

    private static Optional<String> refusal(String name, NavigableMap<String, String> remaining) {
        if (Stream.of(name.split("/", -1)).anyMatch(segment -> segment.matches("\\.{0,2}")
                || Request.utf8(segment).length > MAX_SEGMENT_BYTES)) {
            return Optional.of("each segment of a path must have 1 to 255 bytes, and be neither . nor ..");
        }
        Stream<String> above = Stream
                .iterate(name.indexOf('/'), slash -> slash >= 0, slash -> name.indexOf('/', slash + 1))
                .map(slash -> name.substring(0, slash));
        Stream<String> below = Stream.ofNullable(remaining.ceilingKey(name + "/"))
                .filter(other -> other.startsWith(name + "/"));
        return Stream.concat(above, below).filter(remaining::containsKey).findFirst()
                .map(other -> "it cannot be a file beside " + other + ", " + remaining.get(other));
    }

    @Override
    public Map<String, String> apply(List<Change> changes) throws IOException {
        return new DirectoryWriter(directory, mode, terminal).apply(changes);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
