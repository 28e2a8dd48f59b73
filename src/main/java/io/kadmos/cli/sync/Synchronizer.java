package io.kadmos.cli.sync;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.cli.sync.SyncSide.State;
import io.kadmos.format.Json;

/**
 * Gives a destination a wanted state: compares the two, applies the differences on the condition that the affected
 * names are unchanged, and compares again. It remembers which versions were equal, so that a later comparison reads
 * only what has been written since.
 */
final class Synchronizer {

    private static final int MAX_NAMED = 20;

    private final SyncSide destination;
    private final SyncOptions options;
    private final Terminal terminal;
    private final boolean isJson;
    private Set<Pair> equalPairs = new HashSet<>();
    /** The names that kept their versions in the latest {@link #apply}, as a write-once key with equal bytes does. */
    private final List<String> unwrittenNames = new ArrayList<>();

    /** A wanted item, and a version of its name in the destination. */
    private record Pair(String location, String version, String presentVersion) {

        Pair(SyncItem wanted, String presentVersion) {
            this(wanted.location(), wanted.version(), presentVersion);
        }
    }

    Synchronizer(SyncSide destination, SyncOptions options, Terminal terminal, boolean isJson) {
        this.destination = destination;
        this.options = options;
        this.terminal = terminal;
        this.isJson = isJson;
    }

    static Failure interference(String location) {
        return new Failure(Failure.CONDITION_FAILED,
                "another writer has changed " + location + " meanwhile; run the command again");
    }

    /** The failure of a file operation, which names its file if the exception does. */
    static Failure failure(IOException cause) {
        return Failure.cannot(cause instanceof FileSystemException ofFile
                ? "use " + ofFile.getFile()
                : "read or write a file", cause);
    }

    /** Lists the first of many names. */
    static String some(List<String> names) {
        return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    }

    /** Lists the first of many names, each with its reason. */
    static String some(Map<String, String> reasons) {
        return some(reasons.entrySet().stream().map(each -> each.getKey() + " (" + each.getValue() + ")").toList());
    }

    /**
     * The changes that the destination needs.
     *
     * @throws Failure if it cannot take them
     */
    List<Change> plan(State wanted, State present) throws IOException {
        List<Change> changes = compare(wanted, present);
        Map<String, String> refusals = new TreeMap<>(destination.refusals(changes, present));
        changes.stream().map(Change::name).filter(present.untouchable()::containsKey)
                .forEach(name -> refusals.put(name, "it would replace " + present.untouchable().get(name)));
        if (!refusals.isEmpty()) {
            throw new Failure("nothing was changed, because these names must be renamed, removed or left out with"
                    + " --exclude: " + some(refusals));
        }
        destination.exceededLimit(changes).ifPresent(limit -> {
            if (options.isDryRun) {
                show(changes, wanted, present);
            }
            throw PrefixWriter.tooLarge(limit + " (" + summary(changes) + ")");
        });
        return changes;
    }

    private List<Change> compare(State wanted, State present) throws IOException {
        List<Change> changes = new ArrayList<>();
        Set<Pair> stillEqual = new HashSet<>();
        for (Map.Entry<String, SyncItem> each : wanted.items().entrySet()) {
            SyncItem item = present.items().get(each.getKey());
            if (item != null && areEqual(each.getValue(), item)) {
                stillEqual.add(new Pair(each.getValue(), item.version()));
            } else {
                changes.add(new Change(each.getKey(), item, each.getValue()));
            }
        }
        equalPairs = stillEqual;
        if (options.deletes) {
            surplus(wanted, present).forEach(name -> changes.add(new Change(name, present.items().get(name), null)));
        }
        changes.sort(Comparator.comparing(Change::name));
        return changes;
    }

    private static Stream<String> surplus(State wanted, State present) {
        return present.items().keySet().stream()
                .filter(name -> !wanted.items().containsKey(name) && !wanted.untouchable().containsKey(name));
    }

    private boolean areEqual(SyncItem wanted, SyncItem present) throws IOException {
        return (wanted.location().equals(present.location()) && wanted.version().equals(present.version()))
                || equalPairs.contains(new Pair(wanted, present.version()))
                || (wanted.hasBytesOf(present) && (!(wanted instanceof StoredItem first
                        && present instanceof StoredItem second) || first.hasMetadataOf(second)));
    }

    /** Prints one line for each change, and reports their numbers. */
    void show(List<Change> changes, State wanted, State present) {
        changes.forEach(change -> print(change.kind(), change.name()));
        terminal.flush();
        long kept = options.deletes ? 0 : surplus(wanted, present).count();
        terminal.report(summary(changes) + (options.isDryRun ? " (dry run)" : "")
                + (kept == 0 ? "" : "; --delete would remove " + kept));
    }

    private static String summary(List<Change> changes) {
        Map<String, Long> counts = changes.stream().collect(Collectors.groupingBy(Change::kind, Collectors.counting()));
        return Stream.of("added", "changed", "removed").map(kind -> counts.getOrDefault(kind, 0L) + " " + kind)
                .collect(Collectors.joining(", "));
    }

    void print(String kind, String name) {
        terminal.print(isJson ? new Json().put("change", kind).put("name", name).toString() : kind + " " + name);
    }

    void apply(List<Change> changes) throws IOException {
        Map<String, String> versions = destination.apply(changes);
        unwrittenNames.clear();
        for (Change change : changes) {
            if (change.wanted() != null) {
                String version = Objects.requireNonNull(versions.get(change.name()));
                equalPairs.add(new Pair(change.wanted(), version));
                if (change.present() != null && change.present().version().equals(version)) {
                    unwrittenNames.add(change.name());
                }
            }
        }
    }

    /**
     * Compares again after {@link #apply}.
     *
     * @throws Failure if the destination differs
     */
    void verify(State wanted) throws IOException {
        if (!unwrittenNames.isEmpty()) {
            throw new Failure("the other changes were applied, but these write-once keys must be deleted or left out"
                    + " with --exclude, because they keep their content type, encoding and expiry: "
                    + some(unwrittenNames));
        }
        List<String> names = compare(wanted, destination.readDestination()).stream()
                .filter(change -> !(change.wanted() instanceof StoredItem item && item.expiresAt() != null
                        && item.expiresAt().isBefore(Instant.now())))
                .map(Change::name).toList();
        if (!names.isEmpty()) {
            throw new Failure(Failure.CONDITION_FAILED,
                    "the changes were applied, but another writer has interfered with: " + some(names));
        }
    }
}
