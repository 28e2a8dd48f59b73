package io.kadmos.cli.sync;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Sizes;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.KeyTimeline.Write;
import io.kadmos.client.internal.KeyListing;
import io.kadmos.client.internal.Lease;

/** {@code kadmos history}. */
@Command(description = "List the earlier values of a key, or the changes below a prefix, under a history policy.",
        footer = {"%nRead a value with kadmos get and its history key, or put it back with kadmos revert.",
                "%nExamples:", "  kadmos history tofu/prod/state", "  kadmos history app/"})
public final class HistoryCommand implements CliAction {

    @Parameters(paramLabel = "KEY", description = "A key, which may have been deleted, or a prefix that ends with /.")
    String key = "";

    @Mixin
    ClientOptions options = new ClientOptions();

    /** A copy, and the last time at which its value was current. */
    private record Listed(String key, ArchivedCopy copy, String replacedAt) {}

    @Override
    public void run(Terminal terminal) {
        HistoryFolder history = HistoryFolder.of(options.connect(terminal), key);
        if (history.isOfPrefix() && !history.probeCoversLongKeys()) {
            terminal.warn("the copies of long keys may be missing; list a shorter prefix, or the key itself");
        }
        Map<String, String> versions = history.isOfPrefix() ? currentVersions(history) : Map.of();
        RecordedHistory recorded = RecordedHistory.read(history, versions, null);
        if (history.isOfPrefix() && !options.isJson) {
            printLog(recorded, versions, history, terminal);
        } else {
            printCopies(copiesIn(recorded), history, terminal);
        }
    }

    private static Map<String, String> currentVersions(HistoryFolder history) {
        Map<String, String> versions = new HashMap<>();
        KeyListing.forEach(history.nodes(), history.subject(), entry -> {
            if (!Lease.isLock(entry.text("contentType"))
                    && !PrefixSide.isFolderMarker(entry.text("key"), entry.number("bytes"))) {
                versions.put(entry.text("key"), entry.text("etag"));
            }
        });
        return versions;
    }

    /** Leaves out the changes before {@code keep}, because a revert cannot return to the time before them. */
    private static void printLog(RecordedHistory recorded, Map<String, String> versions, HistoryFolder history,
            Terminal terminal) {
        Instant oldest = history.keep() == null ? Instant.EPOCH : Instant.now().minus(history.keep());
        recorded.dropFolderMarkers(versions.keySet());
        recorded.addLatestWrites(recorded.timelines().entrySet().stream().filter(each -> {
            Write last = each.getValue().writes().getLast();
            return !last.isDeletion() && (last.copy() != null || last.time().isAfter(oldest));
        }).map(Map.Entry::getKey).toList());
        ChangeLog log = new ChangeLog();
        recorded.timelines().forEach((key, timeline) -> log.add(key, timeline, !versions.containsKey(key)));
        List<List<String>> rows = log.rowsAfter(oldest);
        if (rows.isEmpty()) {
            terminal.report("The history has no changes of these keys.");
        } else {
            rows.addFirst(List.of("REVERT TO", "CHANGE", "KEY", "REPLACED VERSION"));
            terminal.printTable(rows);
            recorded.gaps().stream().filter(gap -> gap.reason().equals("restored"))
                    .forEach(gap -> terminal.warn(gap.warning()));
        }
    }

    /** Without a record of the next write, the time of the copy itself is the latest possible end of a value. */
    private static List<Listed> copiesIn(RecordedHistory recorded) {
        recorded.addLatestWrites(recorded.timelines().entrySet().stream()
                .filter(each -> !each.getValue().writes().getLast().isDeletion()
                        && each.getValue().writes().stream().anyMatch(write -> write.copy() != null))
                .map(Map.Entry::getKey).toList());
        List<Listed> copies = new ArrayList<>();
        recorded.timelines().forEach((key, timeline) -> {
            Map<Instant, Instant> ends = new HashMap<>();
            timeline.writes().forEach(next -> next.replaced().ifPresent(time -> ends.put(time, next.time())));
            timeline.writes().stream().filter(write -> write.copy() != null).forEach(write -> {
                ArchivedCopy copy = Objects.requireNonNull(write.copy());
                Instant end = ends.getOrDefault(write.time(), copy.copiedAt());
                copies.add(new Listed(key, copy, VersionTimes.text(VersionTimes.before(end, write.time()))));
            });
        });
        return copies;
    }

    private void printCopies(List<Listed> copies, HistoryFolder history, Terminal terminal) {
        if (copies.isEmpty()) {
            terminal.report(history.isOfPrefix()
                    ? "The keys have no earlier values."
                    : "The key has no earlier values. To list those of a prefix, end it with a slash.");
        } else if (options.isJson) {
            copies.forEach(each -> terminal.print(each.copy.entry().put("version", each.copy.version())
                    .put("writtenAt", VersionTimes.textOf(each.copy.version())).put("replacedAt", each.replacedAt)
                    .put("originalKey", each.key).toString()));
        } else {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("VERSION", "WRITTEN", "SIZE", "HISTORY KEY", "REPLACED"));
            copies.forEach(each -> rows.add(List.of(each.copy.version(), VersionTimes.textOf(each.copy.version()),
                    Sizes.format(each.copy.entry().number("bytes")), Terminal.escape(each.copy.entry().text("key")),
                    each.replacedAt)));
            terminal.printTable(rows);
        }
    }
}
