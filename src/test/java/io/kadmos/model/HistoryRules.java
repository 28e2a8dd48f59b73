package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.util.List;
import java.util.NavigableMap;
import java.util.regex.Pattern;

import io.kadmos.model.Exchange.Change;
import io.kadmos.model.PolicyFile.Mode;

/** What a history must keep, and what its size limit may delete. */
final class HistoryRules {

    private static final Pattern COPY = Pattern.compile("h/.*/[0-9]{8}T[0-9.]{10}Z-[0-9a-f]{32}");

    private static final Pattern DELETION = Pattern.compile("h/.*/deleted-[0-9a-f]{32}");

    private HistoryRules() {}

    static boolean isCopy(String key) {
        return COPY.matcher(key).matches();
    }

    static boolean isDeletionRecord(String key) {
        return DELETION.matcher(key).matches();
    }

    /** The version at the end of a key in the history. */
    static String versionIn(String key) {
        return key.substring(key.lastIndexOf('-') + 1);
    }

    /** What the history must say about a write, if it says anything. */
    static String factOf(Change change, String version) {
        if (change.after() == null) {
            return version + (change.before() == null ? " nothing" : " deleted");
        }
        return version + " " + (change.before() == null ? "none" : change.before().version().substring(0, 16));
    }

    /** Exception: the copy of a value is the cluster's own work, and stays even if the write then fails. */
    static boolean isArchiving(Exchange exchange, Change change) {
        return change.after() != null && COPY.matcher(change.key()).matches() && exchange.policies.stream()
                .anyMatch(file -> exchange.states.stream().flatMap(state -> state.entrySet().stream())
                        .anyMatch(each -> file.of(each.getKey()).type() == Mode.HISTORY
                                && change.key().endsWith(each.getValue().version())
                                && change.after().content().equals(each.getValue().content())
                                && change.after().label().equals(each.getValue().label())));
    }

    /** Exception: locks, folder markers and values that have lost a chunk leave no copy. */
    static void checkKept(Exchange exchange, Change change, NavigableMap<String, Value> keys) {
        Value before = change.before();
        if (before == null || before.origin().isLock() || before.origin().isLost()
                || (change.key().endsWith("/") && before.content().isEmpty())
                || exchange.policies.stream().anyMatch(file -> file.of(change.key()).type() != Mode.HISTORY)) {
            return;
        }
        require(exchange.states.stream()
                .flatMap(state -> Exchange.inside(state, PolicyFile.ARCHIVE).entrySet().stream())
                .anyMatch(each -> each.getKey().endsWith(before.version())), "a history keeps every replaced value",
                change + " by " + exchange.request + " with " + keys.keySet());
    }

    /** The node itself deletes only copies that are older than their key's last earlier value. */
    static void checkTrim(Change change, NavigableMap<String, Value> keys, PolicyFile policies) {
        String key = change.key();
        require(change.after() == null && COPY.matcher(key).matches()
                && (change.before() == null || !mustStay(key, keys, policies)),
                "the limit of a history deletes only older copies",
                change + " under " + policies);
    }

    /** Exception: only a write under the history applies its size. */
    static boolean startsTrim(Exchange exchange) {
        return !exchange.isInterleaved && !exchange.hasMetFault && !exchange.request.isDav() && exchange.hasSucceeded()
                && (exchange.request.kind().isPut() || exchange.request.kind().isUpdate())
                && exchange.policies.getFirst().of(exchange.request.key()).type() == Mode.HISTORY;
    }

    /** Exception: the last earlier value of each key stays. */
    static boolean isWithinSize(NavigableMap<String, Value> keys, PolicyFile policies) {
        long size = policies.of(PolicyFile.ARCHIVE).size();
        return size == 0 || Value.usage(keys, PolicyFile.ARCHIVE) <= Math.max(size, stayingBytes(keys, policies));
    }

    private static long stayingBytes(NavigableMap<String, Value> keys, PolicyFile policies) {
        return Exchange.inside(keys, PolicyFile.ARCHIVE).entrySet().stream()
                .filter(each -> !COPY.matcher(each.getKey()).matches() || mustStay(each.getKey(), keys, policies))
                .mapToLong(each -> Value.size(each.getKey(), each.getValue())).sum();
    }

    private static boolean mustStay(String copy, NavigableMap<String, Value> keys, PolicyFile policies) {
        String folder = copy.substring(0, copy.lastIndexOf('/') + 1);
        List<String> later = Exchange.inside(keys, folder).keySet().stream().filter(other -> other.compareTo(copy) > 0
                && other.indexOf('/', folder.length()) < 0 && COPY.matcher(other).matches()).toList();
        return later.isEmpty() || (later.size() == 1 && isCurrent(later.getFirst(), keys, policies));
    }

    /** Exception: a folder whose name has a hash does not reveal its key. */
    private static boolean isCurrent(String copy, NavigableMap<String, Value> keys, PolicyFile policies) {
        String name = copy.substring(PolicyFile.ARCHIVE.length(), copy.lastIndexOf('/'));
        return keys.entrySet().stream()
                .anyMatch(each -> policies.of(each.getKey()).type() == Mode.HISTORY
                        && each.getKey().equals(policies.of(each.getKey()).prefix() + name)
                        && copy.endsWith(each.getValue().version()));
    }
}
