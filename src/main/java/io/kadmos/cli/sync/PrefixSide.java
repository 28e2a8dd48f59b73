package io.kadmos.cli.sync;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Probes;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.KeyListing;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.SnapshotListing;
import io.kadmos.format.DotSegments;
import io.kadmos.format.Json;

/** The keys below a prefix, without locks and folder markers. */
final class PrefixSide implements SyncSide {

    /** Further values of one state are kept only as digests, and are read again if they have to be copied. */
    private static final int MAX_KEPT_BYTES = 8 << 20;
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(3);
    /** The limits of a node that does not state its own. */
    private static final int MAX_KEY_BYTES = 512;
    private static final int MAX_VALUE_BYTES = 1 << 30;

    private final Nodes nodes;
    private final String prefix;
    private final Predicate<String> isExcluded;
    private final SyncOptions options;
    private final Terminal terminal;
    private final Map<String, Boolean> histories = new HashMap<>();
    private final TransactionLimits limits;
    private Runnable beforeDividing = () -> {};
    private @Nullable String date;
    private Instant dateReceivedAt = Instant.EPOCH;

    PrefixSide(Nodes nodes, String prefix, Predicate<String> isExcluded, SyncOptions options, Terminal terminal) {
        this.nodes = nodes;
        this.prefix = prefix;
        this.isExcluded = isExcluded;
        this.options = options;
        this.terminal = terminal;
        this.limits = new TransactionLimits(prefix, this::hasHistory);
    }

    private boolean hasHistory(String key) {
        return histories.computeIfAbsent(key,
                _ -> Probes.headers(nodes, key, response -> response.header("Kadmos-History") != null));
    }

    static boolean isFolderMarker(String key, long bytes) {
        return key.endsWith("/") && bytes == 0;
    }

    /** This machine's time, unless the latest response has shown that the cluster's differs by seconds. */
    Instant now() {
        Duration skew = date == null
                ? Duration.ZERO
                : Duration.between(dateReceivedAt, ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME));
        return Instant.now().plus(skew.abs().compareTo(CLOCK_TOLERANCE) > 0 ? skew : Duration.ZERO);
    }

    @Override
    public State readSource() {
        if (!Probes.isReadable(nodes, prefix)) {
            if (options.deletes) {
                throw partlyReadable();
            }
            terminal.warn("the token may not read all of " + prefix + ", so the other keys are left out");
        }
        return read(!options.isInBatches);
    }

    /** A destination needs no snapshot, because each write has its condition. */
    @Override
    public State readDestination() {
        if (options.deletes && !Probes.isReadable(nodes, prefix)) {
            throw partlyReadable();
        }
        return read(false);
    }

    private Failure partlyReadable() {
        return new Failure("nothing was changed: with --delete, the token must be allowed to read all of " + prefix);
    }

    /** If only the values are too many for a snapshot, one without values confirms the versions of a listing. */
    private State read(boolean mustBeSnapshot) {
        Collector listed = new Collector();
        Optional<List<Json>> snapshot = snapshot(true, mustBeSnapshot);
        snapshot.ifPresentOrElse(keys -> keys.forEach(listed), () -> KeyListing.forEach(nodes,
                new KeyListing.Range(prefix, null, null, null, Long.MAX_VALUE, true), listed));
        if (snapshot.isPresent() || !mustBeSnapshot) {
            return listed.state;
        }
        Collector confirmed = new Collector();
        snapshot(false, true).orElseThrow().forEach(confirmed);
        confirmed.state.items().replaceAll((name, item) -> Optional.ofNullable(listed.state.items().get(name))
                .filter(withValue -> withValue.version().equals(item.version())).orElse(item));
        return confirmed.state;
    }

    private Optional<List<Json>> snapshot(boolean hasValues, boolean isRequired) {
        return nodes.send(SnapshotListing.request(prefix, hasValues).slow(), response -> {
            date = response.header("Date");
            dateReceivedAt = Instant.now();
            if (response.status() == 413 && !hasValues) {
                throw new Failure("nothing was changed, because " + prefix + " is too large for a snapshot, and must be"
                        + " read with --no-atomic: " + response.problemDetail());
            }
            return response.status() == 413 || (!isRequired && response.problemDetail().contains("contention"))
                    ? Optional.empty()
                    : Optional.of(SnapshotListing.read(response).keys());
        });
    }

    private final class Collector implements Consumer<Json> {

        private final State state = new State();
        private long listedBytes;

        @Override
        public void accept(Json entry) {
            String key = entry.text("key");
            String name = key.substring(prefix.length());
            if (isExcluded.test(name) || isFolderMarker(key, entry.number("bytes"))) {
                return;
            }
            if (Lease.isLock(entry.text("contentType"))) {
                state.untouchable().put(name, "a lock");
                return;
            }
            listedBytes += entry.has("value") ? entry.number("bytes") : 0;
            state.items().put(name, new StoredItem(nodes, entry,
                    entry.has("expiresAt") ? Instant.parse(entry.text("expiresAt")) : null,
                    listedBytes <= MAX_KEPT_BYTES));
        }
    }

    @Override
    public Map<String, String> refusals(List<Change> changes, State present) {
        Map<String, String> refusals = changes.isEmpty() ? new HashMap<>() : tooLarge(changes);
        changes.stream().map(Change::name)
                .filter(name -> DotSegments.occurIn(name) || name.chars().anyMatch(Character::isISOControl))
                .forEach(name -> refusals.put(name, "a key must have no control character and no segment . or .."));
        changes.stream().filter(change -> change.wanted() == null).map(Change::name)
                .filter(name -> ArchivedCopy.isNamedLikeCopy(prefix + name))
                .forEach(name -> refusals.put(name, "--delete would remove a copy from a history"));
        return refusals;
    }

    /** The names whose keys or values exceed the limits of the node. */
    private Map<String, String> tooLarge(List<Change> changes) {
        Json stated = Probes.whoami(nodes).orElseGet(Json::new).object("limits");
        long maxKeyBytes = stated.has("keyBytes") ? stated.number("keyBytes") : MAX_KEY_BYTES;
        long maxValueBytes = stated.has("valueBytes") ? stated.number("valueBytes") : MAX_VALUE_BYTES;
        Map<String, String> refusals = new HashMap<>();
        for (Change change : changes) {
            if (Request.utf8(prefix + change.name()).length > maxKeyBytes) {
                refusals.put(change.name(), "a key must have at most " + maxKeyBytes + " bytes");
            } else if (change.wanted() != null && change.wanted().bytes() > maxValueBytes) {
                refusals.put(change.name(), "a value must have at most " + maxValueBytes + " bytes");
            }
        }
        return refusals;
    }

    @Override
    public Optional<String> exceededLimit(List<Change> changes) {
        return options.isInBatches ? Optional.empty() : limits.exceededBy(changes);
    }

    /** Runs a check before changes are written in several steps: now, or once their transaction has been refused. */
    void checkBeforeDividing(List<Change> changes, Runnable check) {
        beforeDividing = check;
        if (options.isInBatches && !limits.fit(changes)) {
            check.run();
        }
    }

    @Override
    public Map<String, String> apply(List<Change> changes) {
        PrefixWriter writer = new PrefixWriter(nodes, limits, this::now, beforeDividing, terminal);
        return options.isInBatches && changes.size() > 1 ? writer.applyInGroups(changes) : writer.applyAtOnce(changes);
    }

    @Override
    public String toString() {
        return "kv:" + prefix;
    }
}
