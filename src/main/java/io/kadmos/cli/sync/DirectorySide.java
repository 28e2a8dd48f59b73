package io.kadmos.cli.sync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import io.kadmos.cli.sync.DirectoryScan.Role;
import io.kadmos.client.internal.Request;

/** The regular files below a directory. Only a source with {@code --copy-links} follows symbolic links. */
record DirectorySide(Path directory, Predicate<String> isExcluded, Options options, FilePermissions permissions,
        Terminal terminal) implements SyncSide {

    private static final int MAX_SEGMENT_BYTES = 255;

    /** The options {@code --delete}, {@code --copy-links} and {@code --allow-ignored}. */
    record Options(boolean deletes, boolean copiesLinks, boolean allowsIgnored) {}

    @Override
    public State readSource() throws IOException {
        if (Files.notExists(directory)) {
            throw new Failure(Failure.NOT_FOUND, "nothing was changed: the source " + directory + " must exist");
        }
        DirectoryScan scan = scan(options.copiesLinks ? Role.SOURCE_WITH_LINKS : Role.SOURCE);
        Map<String, String> others = scan.state().untouchable();
        others.values().removeIf(DirectoryScan.EXCLUDED::equals);
        if (!others.isEmpty()) {
            throw new Failure("nothing was changed: the source must have only regular files, so remove these or leave"
                    + " them out with --exclude: " + Synchronizer.some(others) + adviceOnLinks(others));
        }
        List<String> ignored = options.allowsIgnored ? List.of() : new IgnoredFiles(directory, terminal).in(scan);
        if (!ignored.isEmpty()) {
            throw new Failure("nothing was changed: git ignores these files, so they must be left out with --exclude,"
                    + " or allowed with --allow-ignored: " + Synchronizer.some(ignored));
        }
        return scan.state();
    }

    private String adviceOnLinks(Map<String, String> others) {
        if (DirectoryScan.LINK.equals(others.get(DirectoryScan.VOLUME_DATA))) {
            return ". For a ConfigMap or Secret volume, name " + directory.resolve(DirectoryScan.VOLUME_DATA)
                    + " as the source";
        }
        return others.containsValue(DirectoryScan.LINK) ? ". --copy-links follows links inside the source" : "";
    }

    @Override
    public State readDestination() throws IOException {
        State state = Files.notExists(directory) ? new State() : scan(Role.DESTINATION).state();
        List<String> unreadable = state.untouchable().keySet().stream()
                .filter(name -> DirectoryScan.UNREADABLE.equals(state.untouchable().get(name))).toList();
        if (options.deletes && !unreadable.isEmpty()) {
            throw new Failure("with --delete, these names in " + directory + " must be readable, or be left out with"
                    + " --exclude: " + Synchronizer.some(unreadable));
        }
        return state;
    }

    private DirectoryScan scan(Role role) throws IOException {
        Path root = directory.toRealPath();
        if (!Files.isDirectory(root)) {
            throw Failure.usage(directory + " must be a directory; for a single file, use kadmos put or kadmos get");
        }
        return DirectoryScan.of(root, isExcluded, role);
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
        List<String> added = changes.stream().filter(change -> change.present() == null).map(Change::name).toList();
        added.forEach(remaining::remove);
        refusals.putAll(NameCollisions.in(directory, remaining.keySet(),
                added.stream().filter(name -> !refusals.containsKey(name)).toList()));
        return refusals;
    }

    private static Optional<String> refusal(String name, NavigableMap<String, String> remaining) {
        if (Stream.of(name.split("/", -1)).anyMatch(segment -> segment.matches("\\.{0,2}")
                || Request.utf8(segment).length > MAX_SEGMENT_BYTES)) {
            return Optional.of("each segment of a path must have 1 to 255 bytes, and be neither . nor ..");
        }
        Stream<String> below = Stream.ofNullable(remaining.ceilingKey(name + "/"))
                .filter(other -> other.startsWith(name + "/"));
        return Stream.concat(Names.foldersAbove(name), below).filter(remaining::containsKey).findFirst()
                .map(other -> "it cannot be a file beside " + other + ", " + remaining.get(other));
    }

    @Override
    public Map<String, String> apply(List<Change> changes) throws IOException {
        return new DirectoryWriter(directory, permissions, terminal).apply(changes);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
