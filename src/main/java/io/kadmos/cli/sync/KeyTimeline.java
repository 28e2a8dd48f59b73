package io.kadmos.cli.sync;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The known writes of one key (protocol.md P5). A write links to the version that it replaced or deleted, so two linked
 * writes prove the value between their times, and a link to a write without a copy shows a gap. Not thread-safe.
 */
final class KeyTimeline {

    /** The link of a write that created its key. */
    static final String CREATED = "none";
    /** The upper limit of {@code request-deadline}, within which a transaction commits after it has made a copy. */
    private static final Duration MAX_DEADLINE = Duration.ofSeconds(60);
    private static final int KEPT_ON_EACH_SIDE = 8;

    private final NavigableMap<Instant, Write> writes = new TreeMap<>();
    private final @Nullable Instant focus;
    private String newestCopy = "";
    private Instant trimmedBefore = Instant.EPOCH;
    private boolean hasUndatedWrite;

    /**
     * A write.
     *
     * @param version only its first half if the write is known only from a link
     * @param previous empty if the link is unknown
     */
    record Write(String version, String previous, boolean isDeletion, @Nullable ArchivedCopy copy) {

        Instant time() {
            return VersionTimes.of(version);
        }

        boolean isCreation() {
            return previous.equals(CREATED);
        }

        /** The time of the value that the write has replaced or deleted. */
        Optional<Instant> replaced() {
            return previous.isEmpty() || isCreation() ? Optional.empty() : Optional.of(VersionTimes.of(previous));
        }

        boolean isOnlyLinked() {
            return version.length() == VersionTimes.DIGITS;
        }

        boolean isUndated() {
            return !isOnlyLinked() && !VersionTimes.isDated(version);
        }

        /** The later link wins, because those of a record are read last, and are never copied from another value. */
        private Write with(Write other) {
            ArchivedCopy any = copy == null ? other.copy : copy;
            return new Write(isOnlyLinked() ? other.version : version,
                    other.previous.isEmpty() ? previous : other.previous,
                    any == null && (isDeletion || other.isDeletion), any);
        }
    }

    /** What a key held at some time. */
    sealed interface Past {}

    record Value(ArchivedCopy copy) implements Past {}

    /** Also the result for a key that has left no trace. */
    record Absent() implements Past {}

    record Unknown(String reason) implements Past {}

    /** With a focus, only the writes around that time are kept, so that a long history needs no more memory. */
    KeyTimeline(@Nullable Instant focus) {
        this.focus = focus;
    }

    void add(Write write) {
        writes.merge(write.time(), write, Write::with);
        write.replaced().ifPresent(time -> writes.merge(time, new Write(write.previous, "", false, null), Write::with));
        hasUndatedWrite |= write.isUndated();
        if (write.copy != null && write.version.compareTo(newestCopy) > 0) {
            newestCopy = write.version;
        }
        while (focus != null && writes.size() > 2 * KEPT_ON_EACH_SIDE) {
            writes.remove(
                    writes.headMap(focus, true).size() > KEPT_ON_EACH_SIDE ? writes.firstKey() : writes.lastKey());
        }
    }

    /** Takes note that a trim has deleted the copies and deletion records before a version. */
    void addTrim(String oldestKept) {
        trimmedBefore = VersionTimes.later(trimmedBefore, VersionTimes.of(oldestKept));
    }

    /** Oldest first. */
    SequencedCollection<Write> writes() {
        return writes.sequencedValues();
    }

    /**
     * Whether no copy shows that the key was more than the marker of a folder, and no trim may hide that. Markers often
     * have no copies.
     */
    boolean isOfFolderMarker(String key) {
        return (focus == null || !focus.isBefore(trimmedBefore)) && writes.values().stream()
                .allMatch(write -> PrefixSide.isFolderMarker(key,
                        write.copy == null ? 0 : write.copy.entry().number("bytes")));
    }

    boolean isNewestCopy(String version) {
        return newestCopy.equals(version);
    }

    /** The state at a time before that of the current value. */
    Past at(Instant time) {
        List<Write> values = writes.tailMap(time, false).values().stream().filter(next -> !next.isUndated())
                .flatMap(next -> next.replaced().stream()).filter(written -> !written.isAfter(time)).distinct()
                .map(written -> writes.getOrDefault(written, new Write("", "", false, null))).toList();
        Write last = Optional.ofNullable(writes.floorEntry(time)).map(Map.Entry::getValue).orElse(null);
        // A link that skips a write stems from another cluster, or was copied with its value by 0.13.0.
        boolean isUnique = values.size() == 1 && last != null
                && (last.equals(values.getFirst()) || isReplacedBy(last, time));
        if (isUnique && values.getFirst().copy != null && !values.getFirst().isUndated()) {
            return new Value(values.getFirst().copy);
        }
        if (time.isBefore(trimmedBefore)) {
            return new Unknown("its copies of that time were trimmed");
        }
        if (hasUndatedWrite) {
            return new Unknown("the time of one of its writes is not recorded");
        }
        if (!values.isEmpty()) {
            return new Unknown(isUnique ? "the history has no copy of its value" : "its copies contradict each other");
        }
        if (last != null && !hasEndedBy(last, time)) {
            return new Unknown("the history lacks the write that followed one of its copies");
        }
        Map.Entry<Instant, Write> next = writes.higherEntry(time);
        return next == null || next.getValue().isCreation()
                ? new Absent()
                : new Unknown("the history lacks its earlier values");
    }

    /** Without a recorded end, a value that is no longer current was ended by the write that last copied it. */
    private boolean hasEndedBy(Write last, Instant time) {
        return last.isDeletion || isReplacedBy(last, time)
                || (last.copy != null && VersionTimes.isDated(last.copy.entry().text("etag"))
                        && last.copy.copiedAt().plus(MAX_DEADLINE).isBefore(time));
    }

    private boolean isReplacedBy(Write write, Instant time) {
        return writes.headMap(time, true).values().stream()
                .anyMatch(other -> other.replaced().filter(write.time()::equals).isPresent());
    }
}
