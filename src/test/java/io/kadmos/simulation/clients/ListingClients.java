package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.RangeOutcome;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.Attempt;
import io.kadmos.simulation.checkers.Attempt.Outcome;
import io.kadmos.simulation.checkers.History;
import io.kadmos.simulation.checkers.History.Ongoing;
import io.kadmos.simulation.checkers.RegisterState;
import io.kadmos.simulation.checkers.Values;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * Clients that list the keys of other clients through arbitrary nodes. Whether a page includes a key must match what a
 * read of the key could have returned at that time (protocol.md R21), so the result is added to the history as a read.
 * Most of them request small values, which must be those of the listed versions.
 */
public final class ListingClients {

    /** The limit per key; with its other attempts, a key stays below {@code LinearizabilityChecker.MAX_ATTEMPTS}. */
    private static final int MAX_REPORTED = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long MAX_THOUGHT_NANOS = 500_000_000L;
    private static final int MAX_LIMIT = 20;

    private final World world;
    private final Cluster cluster;
    private final History history;
    private final Values values;
    private final List<Key> keys;
    private final RandomGenerator random;
    private final boolean isActive;
    private final Map<Key, Integer> reported = new HashMap<>();
    private boolean stopped;

    public ListingClients(World world, Cluster cluster, Workload workload, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.history = workload.history();
        this.values = workload.values();
        this.keys = workload.keys().stream().sorted().toList();
        this.random = new SplittableRandom(options.seed() ^ 0x70616765L);
        this.isActive = random.nextInt(4) < 2;
    }

    public void start() {
        if (isActive) {
            think();
        }
    }

    public void stop() {
        stopped = true;
    }

    private void think() {
        world.scheduler().after(random.nextLong(MAX_THOUGHT_NANOS), () -> {
            if (!stopped) {
                list();
                think();
            }
        });
    }

    private void list() {
        List<Machine> serving = cluster.machines().stream().filter(Machine::isServing).toList();
        List<Key> open = keys.stream().filter(key -> reported.getOrDefault(key, 0) < MAX_REPORTED).toList();
        if (serving.isEmpty() || open.isEmpty()) {
            return;
        }
        Key key = open.get(random.nextInt(open.size()));
        reported.merge(key, 1, Integer::sum);
        Machine through = serving.get(random.nextInt(serving.size()));
        KeyRange all = KeyRange.of("key-", "");
        KeyRange rest = random.nextInt(3) > 0 ? all : all.after(anyKey());
        KeyRange range = random.nextInt(4) > 0 ? rest : rest.before(anyKey());
        through.node().ifPresent(node -> list(node, key, range));
    }

    private String anyKey() {
        return keys.get(random.nextInt(keys.size())).text();
    }

    private void list(Node node, Key key, KeyRange range) {
        Ongoing attempt = history.begin(history.nextNumber(), key, new Attempt.Action.Get());
        var _ = node.time().thenAccept(time -> time.instant().ifPresent(_ -> attempt.knowsTime()));
        int limit = 1 + random.nextInt(MAX_LIMIT);
        ListingDetail detail = random.nextInt(4) > 0 ? ListingDetail.SMALL_VALUES : ListingDetail.METADATA;
        var _ = node.list(new KeyRanges(List.of(range)), limit, detail, Call.within(TIMEOUT))
                .whenComplete((outcome, thrown) -> {
                    if (thrown != null) {
                        world.bug("listing", thrown);
                    } else {
                        attempt.end(reported(key, range, limit, outcome));
                    }
                });
    }

    private Outcome reported(Key key, KeyRange range, int limit, @Nullable RangeOutcome outcome) {
        if (!(outcome instanceof RangePage page)) {
            history.count("NoPage");
            return new Outcome.NeverHappened();
        }
        history.count("Page");
        check(range, limit, page);
        page.keys().forEach(this::checkBody);
        Optional<Found> found = page.entries().stream().map(Found.class::cast).filter(each -> each.key().equals(key))
                .findAny();
        return found.map(value -> found(key, value)).orElseGet(() -> isWithin(key, range, page)
                ? new Outcome.Nothing()
                : new Outcome.NeverHappened());
    }

    private Outcome found(Key key, Found value) {
        OptionalInt writer = Values.attemptOf(new Body(value.contentType(), Bytes.EMPTY));
        if (writer.isEmpty()) {
            world.findings().add(key, "is listed with a value that no attempt wrote: " + value);
        }
        return new Outcome.Found(writer.orElse(RegisterState.ABSENT), value.version());
    }

    private void checkBody(Found found) {
        Body body = found.body();
        if (body == null) {
            return;
        }
        history.count("ListedValue");
        if (!body.contentType().equals(found.contentType()) || values.writerOf(body).isEmpty()) {
            world.findings().add(found.key(), "is listed with a body that is not that of its version: " + found);
        }
    }

    private static boolean isWithin(Key key, KeyRange range, RangePage page) {
        Bytes point = Bytes.wrap(key.utf8());
        return KeyRange.compare(point, range.from()) >= 0 && KeyRange.compare(point, range.end()) < 0
                && (page.next() == null || key.compareTo(Key.of(page.next())) <= 0);
    }

    /** Checks that a page contains client keys in order, without duplicates, and no more than the limit. */
    private void check(KeyRange range, int limit, RangePage page) {
        List<String> names = page.entries().stream().map(Entry::name).toList();
        List<String> expected = keys.stream().map(Key::text).filter(names::contains).toList();
        if (!names.equals(expected) || names.size() > limit
                || !page.entries().stream().allMatch(entry -> isWithin(((Found) entry).key(), range, page))) {
            world.findings().add("a listing of " + limit + " keys from " + KeyRange.lastBefore(range.from())
                    + " has " + names + " and goes on behind " + page.next());
        }
    }
}
