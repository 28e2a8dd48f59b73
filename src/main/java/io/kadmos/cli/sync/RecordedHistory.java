package io.kadmos.cli.sync;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.sync.KeyTimeline.Write;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/** What the cluster has recorded about the past of a key, or of the keys below a prefix. Not thread-safe. */
final class RecordedHistory {

    private static final Pattern DELETION = Pattern.compile("(?s)(.*/)deleted-([0-9a-f]{32})");
    /** What a stored key costs besides its name and value. */
    static final int BYTES_PER_KEY = 128;
    private static final int CONCURRENT_REQUESTS = 16;

    private final HistoryFolder history;
    private final @Nullable Instant focus;
    private final NavigableMap<String, KeyTimeline> timelines = new TreeMap<>();
    private final Set<String> shortenedKeys = new HashSet<>();
    private @Nullable Json status;
    private Instant lastWrite = Instant.EPOCH;
    private long listedBytes;

    /** A time before which keys may have vanished without a trace. */
    record Gap(String reason, Instant until) {

        /** A history that is older than its records is probably complete. */
        boolean isCertain() {
            return !reason.equals("unrecorded");
        }

        String cause() {
            return switch (reason) {
                case "started" -> "the history was turned on at ";
                case "restored" -> "a backup was restored at ";
                case "shorter-keep" -> "a shorter keep has removed the copies up to ";
                default -> "the history was kept by 0.13.0 or earlier, which recorded no gaps, until ";
            } + VersionTimes.text(until);
        }

        String warning() {
            return cause() + ", so keys that were deleted before then may be missing";
        }
    }

    private RecordedHistory(HistoryFolder history, @Nullable Instant focus) {
        this.history = history;
        this.focus = focus;
    }

    /**
     * Lists a history.
     *
     * @param versions of the current keys. They must have been read first, so that the history has all earlier values
     * @param focus the only time that matters, if there is one
     */
    static RecordedHistory read(HistoryFolder history, Map<String, String> versions, @Nullable Instant focus) {
        RecordedHistory recorded = new RecordedHistory(history, focus);
        recorded.list(versions.keySet());
        versions.forEach((key, version) -> recorded.add(key, new Write(version, "", false, null)));
        recorded.timelines.values().removeIf(timeline -> timeline.writes().isEmpty()); // a trim's record can remain
        return recorded;
    }

    private void list(Set<String> currentKeys) {
        Map<String, KeyTimeline> ofFolders = new HashMap<>();
        Map<String, String> deletionRecords = new HashMap<>();
        for (String after = ""; status == null;) {
            Optional<Json> page = fetch(new Request("GET", "/kv/").parameter("history", history.folder())
                    .parameter("after", after.isEmpty() ? null : after), "keys");
            if (page.isEmpty()) {
                history.copies().forEach(copy -> addEntry(copy.entry(), ofFolders, deletionRecords));
                break;
            }
            page.get().list("keys", Json.class).forEach(entry -> addEntry(entry, ofFolders, deletionRecords));
            after = page.get().text("next");
            status = page.filter(last -> !last.has("next")).orElse(null);
        }
        ofFolders.forEach((folder, timeline) -> timelines
                .put(keyOf(folder, deletionRecords.get(folder), currentKeys), timeline));
    }

    /** Empty if the node runs 0.13.0, which rejects the parameter. */
    private Optional<Json> fetch(Request request, String field) {
        return history.nodes().send(request.slow(),
                response -> response.status() == 400 && response.problemDetail().contains("query parameter")
                        ? Optional.empty()
                        : Optional.of(response.jsonWith(field)));
    }

    private void addEntry(Json entry, Map<String, KeyTimeline> ofFolders, Map<String, String> deletionRecords) {
        listedBytes += Request.utf8(entry.text("key")).length + entry.number("bytes") + BYTES_PER_KEY;
        ArchivedCopy copy = ArchivedCopy.of(entry).orElse(null);
        Matcher deletion = DELETION.matcher(entry.text("key"));
        if (copy == null && !deletion.matches()) {
            return;
        }
        String folder = copy == null ? deletion.group(1) : copy.folder();
        if (!history.contains(folder)) {
            return;
        }
        KeyTimeline timeline = ofFolders.computeIfAbsent(folder, _ -> new KeyTimeline(focus));
        if (copy == null && !entry.has("previous")) {
            timeline.addTrim(deletion.group(2));
            return;
        }
        Write write = new Write(copy == null ? deletion.group(2) : copy.version(), entry.text("previous"), copy == null,
                copy);
        timeline.add(write);
        lastWrite = VersionTimes.later(lastWrite, write.time());
        if (copy == null && entry.number("bytes") > 0) {
            deletionRecords.put(folder, entry.text("key"));
        }
    }

    /** A long key is the value of its deletion records. If it exists, the node names its folder. */
    private String keyOf(String folder, @Nullable String deletionRecord, Set<String> currentKeys) {
        Optional<String> start = history.startOfKey(folder);
        if (start.isEmpty()) {
            return history.keyOf(folder);
        }
        return Optional.ofNullable(deletionRecord)
                .flatMap(record -> history.nodes().send(Request.ofKey("GET", record), response -> response.isAbsent()
                        ? Optional.<String>empty()
                        : Optional.of(new String(response.confirmedBy("Kadmos-Version").body().readAllBytes(),
                                StandardCharsets.UTF_8))))
                .or(() -> currentKeys.stream().filter(key -> key.startsWith(start.get())
                        && HistoryFolder.of(history.nodes(), key).folder().equals(folder)).findFirst())
                .orElseGet(() -> {
                    shortenedKeys.add(history.keyOf(folder));
                    return history.keyOf(folder);
                });
    }

    private void add(String key, Write write) {
        timelines.computeIfAbsent(key, _ -> new KeyTimeline(focus)).add(write);
        lastWrite = VersionTimes.later(lastWrite, write.time());
    }

    /** Forgets the keys that were only the markers of folders, and are not among the current keys. */
    void dropFolderMarkers(Set<String> currentKeys) {
        timelines.entrySet().removeIf(
                each -> !currentKeys.contains(each.getKey()) && each.getValue().isOfFolderMarker(each.getKey()));
    }

    /** Adds the latest writes that the records of some keys remember. Only they have the link of a current value. */
    void addLatestWrites(Collection<String> keys) {
        keys.stream().filter(key -> status != null && !isShortened(key))
                .gather(Gatherers.mapConcurrent(CONCURRENT_REQUESTS,
                        key -> Map.entry(key, fetch(new Request("GET", "/kv/").parameter("writes", key), "writes"))))
                .toList()
                .forEach(each -> each.getValue().stream().flatMap(all -> all.list("writes", Json.class).stream())
                        .forEach(write -> add(each.getKey(), new Write(write.text("version"), write.text("previous"),
                                write.isTrue("deleted"), null))));
    }

    NavigableMap<String, KeyTimeline> timelines() {
        return timelines;
    }

    /** Whether a hash stands for the end of this key. */
    boolean isShortened(String key) {
        return shortenedKeys.contains(key);
    }

    /** The last page, with the gaps and the size of the history; empty if the node runs 0.13.0. */
    Optional<Json> status() {
        return Optional.ofNullable(status);
    }

    Instant lastWrite() {
        return lastWrite;
    }

    /** The size that the node reports lags behind, and the listing may cover only a part of the history. */
    long bytes() {
        return Math.max(listedBytes, status().map(page -> page.number("bytes")).orElse(0L));
    }

    List<Gap> gaps() {
        return status().stream().flatMap(page -> page.list("gaps", Json.class).stream())
                .map(gap -> new Gap(gap.text("reason"), Instant.parse(gap.text("until")))).toList();
    }
}
