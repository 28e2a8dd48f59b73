package io.kadmos.cli.sync;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.sync.KeyTimeline.Absent;
import io.kadmos.cli.sync.KeyTimeline.Unknown;
import io.kadmos.cli.sync.KeyTimeline.Value;
import io.kadmos.cli.sync.RecordedHistory.Gap;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.cli.sync.SyncSide.State;
import io.kadmos.client.internal.Request;

/**
 * Reconstructs a prefix at an earlier time from its current keys and its history. Where the history proves neither a
 * value nor the absence of one, the key is untouchable.
 */
final class PastState {

    /** The most that the name of a copy or of a deletion record adds to the folder of a key. */
    private static final int NAME_BYTES = 54;

    private final HistoryFolder history;
    private final RecordedHistory recorded;
    private final State present;
    private final Instant time;
    private final List<Gap> gaps;
    private final Instant timeOfPresent;
    private final State past = new State();
    /** The names whose wanted copies a trim may delete. It spares the newest copy of a key. */
    private final Set<String> trimmable = new HashSet<>();

    private PastState(HistoryFolder history, RecordedHistory recorded, State present, Instant time) {
        this.history = history;
        this.recorded = recorded;
        this.present = present;
        this.time = time;
        this.gaps = recorded.gaps().stream().filter(gap -> gap.until().isAfter(time)).toList();
        Instant now = Instant.parse(recorded.status().orElseThrow(() -> new Failure("nothing was changed: to revert a"
                + " prefix, the node must run 0.14.0 or later")).text("now"));
        this.timeOfPresent = recorded.gaps().stream().map(Gap::until).reduce(
                VersionTimes.later(now.truncatedTo(ChronoUnit.MILLIS).minusMillis(1), recorded.lastWrite()),
                VersionTimes::later);
    }

    /** The present state must have been read first, so that the history has every value that it has replaced. */
    static PastState of(HistoryFolder history, State present, Instant time, Predicate<String> isExcluded) {
        String prefix = history.subject();
        Map<String, String> versions = new HashMap<>();
        present.items().forEach((name, item) -> versions.put(prefix + name, item.version()));
        RecordedHistory recorded = RecordedHistory.read(history, versions, time);
        PastState state = new PastState(history, recorded, present, time);
        recorded.dropFolderMarkers(versions.keySet());
        Map<String, KeyTimeline> timelines = recorded.timelines();
        timelines.keySet().removeIf(key -> isExcluded.test(key.substring(prefix.length())));
        present.items().forEach((name, item) -> {
            if (VersionTimes.isDated(item.version()) && !VersionTimes.of(item.version()).isAfter(time)) {
                state.past.items().put(name, item);
                timelines.remove(prefix + name);
            }
        });
        recorded.addLatestWrites(timelines.entrySet().stream()
                .filter(each -> each.getValue().at(time) instanceof Unknown).map(Map.Entry::getKey).toList());
        timelines.forEach(state::decide);
        return state;
    }

    private void decide(String key, KeyTimeline timeline) {
        String name = key.substring(history.subject().length());
        switch (timeline.at(time)) {
            case Value(var copy) when PrefixSide.isFolderMarker(key, copy.entry().number("bytes")) -> {}
            case Value _ when recorded.isShortened(key) -> doubt(name, "the history has only the start of the key");
            case Value(var copy) when copy.entry().isTrue("corrupt") -> doubt(name, "its copy is corrupt");
            case Value(var copy) -> {
                past.items().put(name, new StoredItem(history.nodes(), copy.entry(), null, false));
                if (!timeline.isNewestCopy(copy.version()) || history.startOfKey(copy.folder()).isPresent()) {
                    trimmable.add(name);
                }
            }
            case Absent() -> gaps.stream().filter(_ -> present.items().containsKey(name)).findFirst()
                    .ifPresent(gap -> doubt(name, gap.cause()));
            case Unknown(var reason) -> doubt(name, reason);
        }
    }

    /** A lock has no copy, and stays as it is anyway. */
    private void doubt(String name, String reason) {
        if (!present.untouchable().containsKey(name)) {
            past.untouchable().put(name, reason);
        }
    }

    State state() {
        return past;
    }

    /** The gaps of the history that end after the time. */
    List<Gap> gaps() {
        return gaps;
    }

    /** A time after every write that has been seen, and before every later one, by the clocks of the cluster. */
    Instant timeOfPresent() {
        return timeOfPresent;
    }

    /**
     * Checks changes that are written one after another.
     *
     * @throws Failure if their copies could start a trim that deletes the source of a later change
     */
    void requireSpaceFor(List<Change> changes) {
        long needed = recorded.bytes() + changes.stream().mapToLong(this::growthBy).sum();
        if (history.maxBytes() > 0 && needed > history.maxBytes()
                && changes.stream().map(Change::name).anyMatch(trimmable::contains)) {
            throw new Failure("nothing was changed, because the copies of the present values could push earlier values"
                    + " out of the history before they are restored. Its max-size must be at least "
                    + Math.ceilDiv(needed, 1 << 10) + "KiB"
                    + ", or the changes must fit into one transaction");
        }
    }

    private long growthBy(Change change) {
        int ofKey = Request.utf8(history.folder() + change.name()).length + NAME_BYTES + RecordedHistory.BYTES_PER_KEY;
        return change.present() == null ? 0 : change.present().bytes() + (change.wanted() == null ? 2L : 1L) * ofKey;
    }
}
