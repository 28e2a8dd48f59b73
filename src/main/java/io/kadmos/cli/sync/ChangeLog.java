package io.kadmos.cli.sync;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.KeyTimeline.Write;

/** The changes of the keys below a prefix, by their times. The keys of one transaction share a time. */
final class ChangeLog {

    private final NavigableMap<Instant, List<Line>> changes = new TreeMap<>();

    /** A change, and the version of the value that it has replaced or removed, if the history has that value. */
    private record Line(String kind, String key, String replaced) {}

    /** Adds the changes of a key. The last copy of an absent key was removed, even if that is not recorded. */
    void add(String key, KeyTimeline timeline, boolean isAbsent) {
        Map<Instant, String> copied = new HashMap<>();
        timeline.writes().stream().filter(write -> write.copy() != null)
                .forEach(write -> copied.put(write.time(), write.version()));
        Write last = null;
        for (Write write : timeline.writes()) {
            add(write.time(), new Line(kindOf(write), key, write.replaced().map(copied::get).orElse("")));
            last = write;
        }
        if (isAbsent && last != null && last.copy() != null) {
            add(last.copy().copiedAt(), new Line("removed", key, last.version()));
        }
    }

    private static String kindOf(Write write) {
        if (write.isDeletion()) {
            return "removed";
        }
        return write.isCreation() ? "added" : write.replaced().isPresent() ? "changed" : "written";
    }

    private void add(Instant time, Line line) {
        changes.computeIfAbsent(time, _ -> new ArrayList<>()).add(line);
    }

    /** The rows of a table of the changes after a time, newest first. */
    List<List<String>> rowsAfter(Instant oldest) {
        List<List<String>> rows = new ArrayList<>();
        changes.tailMap(oldest, false).reversed().forEach((time, lines) -> {
            String before = VersionTimes
                    .text(VersionTimes.before(time, Objects.requireNonNullElse(changes.lowerKey(time), oldest)));
            lines.forEach(line -> rows.add(List.of(before, line.kind, Terminal.escape(line.key), line.replaced)));
        });
        return rows;
    }
}
