package io.kadmos.cli.sync;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.sync.SyncSide.State;

/**
 * Reconstructs a prefix at an earlier time from its current keys and its history. A key without a value for that time
 * was either absent, or its copy is lost. Where the history cannot tell, the key is untouchable.
 */
final class PastState {

    /** A write follows its copy within this time. After a longer gap, the key was deleted and created again. */
    private static final Duration MAX_WRITE_TIME = Duration.ofMillis(250);
    /** The upload of a larger value follows the copy, and can take any time. */
    private static final long MAX_QUICK_BYTES = 1 << 20;

    private final HistoryFolder history;
    private final State present;
    private final Instant time;
    private final State past = new State();
    /** For each name, the last copy that was written up to the time, and the first value that was written later. */
    private final Map<String, ArchivedCopy> before = new HashMap<>();
    private final Map<String, Successor> after = new HashMap<>();
    private final Map<String, String> namesOfHashedFolders = new HashMap<>();
    private final Set<String> unknownNames = new TreeSet<>();
    /** Whether something shows that this cluster already had the prefix at the time. */
    private boolean reachesBack;
    private boolean isRestoredSince;
    private Instant lastWrite = Instant.EPOCH;

    private record Successor(Instant writtenAt, long bytes, boolean isCopy) {}

    private PastState(HistoryFolder history, State present, Instant time) {
        this.history = history;
        this.present = present;
        this.time = time;
    }

    /** The present state must have been read first, so that the history has every value that it has replaced. */
    static PastState of(HistoryFolder history, State present, Instant time, Predicate<String> isExcluded) {
        PastState state = new PastState(history, present, time);
        history.forEach(copy -> state.addCopy(copy, isExcluded));
        present.items().forEach(state::addCurrent);
        Set<String> names = new TreeSet<>(state.before.keySet());
        names.addAll(state.after.keySet());
        names.stream().filter(name -> !state.past.items().containsKey(name)).forEach(state::decide);
        return state;
    }

    State state() {
        return past;
    }

    /** A time at which the prefix had its present state, by the clocks of the cluster. */
    Instant timeOfPresent() {
        return lastWrite.plusMillis(1);
    }

    private void noteWrite(Instant at) {
        lastWrite = at.isAfter(lastWrite) ? at : lastWrite;
    }

    private void addCopy(ArchivedCopy copy, Predicate<String> isExcluded) {
        boolean isRestored = history.isRestored(copy);
        isRestoredSince |= isRestored && copy.copiedAt().isAfter(time);
        reachesBack |= !(isRestored ? copy.copiedAt() : copy.writtenAt()).isAfter(time);
        noteWrite(copy.copiedAt());
        String name = nameOf(copy);
        if (isExcluded.test(name)
                || PrefixSide.isFolderMarker(history.subject() + name, copy.entry().number("bytes"))) {
            return;
        }
        if (copy.writtenAt().isAfter(time)) {
            after.putIfAbsent(name, new Successor(copy.writtenAt(), copy.entry().number("bytes"), true));
        } else {
            before.put(name, copy);
        }
    }

    /** The node names the folder of a current key. A deleted key with a shortened folder stays unknown. */
    private String nameOf(ArchivedCopy copy) {
        String prefix = history.subject();
        String name = history.keyOf(copy).substring(prefix.length());
        return history.shortenedKeyOf(copy).map(start -> namesOfHashedFolders.computeIfAbsent(copy.folder(),
                folder -> present.items().keySet().stream().filter(each -> (prefix + each).startsWith(start)
                        && HistoryFolder.of(history.nodes(), prefix + each).folder().equals(folder)).findFirst()
                        .orElseGet(() -> {
                            unknownNames.add(name);
                            return name;
                        })))
                .orElse(name);
    }

    private void addCurrent(String name, SyncItem item) {
        Instant writtenAt = ArchivedCopy.timeOf(item.version());
        noteWrite(writtenAt);
        if (writtenAt.isAfter(time)) {
            after.putIfAbsent(name, new Successor(writtenAt, item.bytes(), false));
        } else {
            reachesBack = true;
            past.items().put(name, item);
        }
    }

    private void decide(String name) {
        ArchivedCopy copy = before.get(name);
        Successor next = after.get(name);
        if (copy != null && isRestoredSince && copy.copiedAt().isAfter(time) && history.hasUnclearOrigin(copy)) {
            past.untouchable().put(name, "its copy may have been restored, so the time of its replacement is unknown");
            return;
        }
        boolean wasCurrent = copy != null && (!history.replacedAt(copy).isBefore(time)
                || (next != null && next.writtenAt().isBefore(history.replacedAt(copy).plus(MAX_WRITE_TIME))));
        if (copy != null && wasCurrent && !unknownNames.contains(name)) {
            past.items().put(name, new StoredItem(history.nodes(), copy.entry(), null, false));
            return;
        }
        String doubt = wasCurrent ? "the history has only the start of this long key" : doubt(copy, next);
        if (doubt != null) {
            past.untouchable().put(name, doubt);
        }
    }

    /** Why a key that seems to have been absent may have had a value; null if it was absent. */
    private @Nullable String doubt(@Nullable ArchivedCopy copy, @Nullable Successor next) {
        if (next == null) {
            return copy != null && history.isRestored(copy) && copy.copiedAt().isAfter(time)
                    ? "its last copy was restored or made under a shorter keep, so the time of its deletion is unknown"
                    : null;
        }
        if (isRestoredSince || !reachesBack) {
            return "the history does not reach back that far, or the prefix has been restored since";
        }
        if (copy == null) {
            return next.isCopy() && history.isTrimmed() ? "max-size may have removed its older copies" : null;
        }
        return next.bytes() > MAX_QUICK_BYTES ? "it was either deleted, or being replaced by a large value" : null;
    }
}
