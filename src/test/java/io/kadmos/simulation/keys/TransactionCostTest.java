package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.dht.register.transaction.TransactionOutcome.Aborted;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.SimulatedVolume;
import io.kadmos.simulation.scenarios.Steps;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Tests what transactions store, whom they delay, and which nodes they need (protocol.md X2, X10, X11). */
@Tag("long")
class TransactionCostTest {

    private static final Key LOCK = Key.of("lock");
    private static final Key HOT = Key.of("hot");
    private static final Duration SPAN = Duration.ofSeconds(3);

    /** Without contention, such a transaction takes about 30. */
    private static final int MAX_DATAGRAMS = 120;

    @SuppressWarnings("NullAway.Init") // each test begins with start
    private ScriptedScenario script;
    private final List<TransactionOutcome> outcomes = new ArrayList<>();
    private boolean isRepeating = true;
    private long rewrites;

    private void start(int nodes) {
        script = new ScriptedScenario(SimulationOptions.calm(1, nodes), List.of());
        script.pass(Duration.ofSeconds(10));
    }

    @Test
    void storesNothingForGetsOrFailedConditions() {
        start(3);
        script.put(0, HOT.text(), "value");
        Comparison lost = Steps.acquire(script, LOCK, 1);
        Steps.acquire(script, LOCK, 2);
        script.pass(SPAN);
        Key[] absent = IntStream.range(1, Transaction.MAX_KEYS).mapToObj(i -> Key.of("absent-" + i))
                .toArray(Key[]::new);
        List<Object> before = records();

        assertThat(script.reply(begin(0, getsWith(absent, HOT.text())))).isInstanceOf(Committed.class);
        assertThat(script.reply(begin(0, Steps.when(List.of(lost), Steps.put(Key.of("absent"), "value")))))
                .isInstanceOf(Committed.class).matches(outcome -> !Steps.isApplied(outcome));

        script.pass(SPAN);
        assertThat(records()).isEqualTo(before);
    }

    @Test
    void locksKeysThatKeepChangingOnlyWhileTheDisksHaveSpace() {
        start(3);
        script.slowNetwork(Duration.ofMillis(2));
        Key[] busy = IntStream.range(0, 12).mapToObj(i -> Key.of("busy-" + i)).toArray(Key[]::new);
        Stream.of(busy).forEach(this::keepRewriting);
        script.put(0, HOT.text(), "value");
        assertThat(script.reply(begin(0, getsWith(busy, "locked")))).isInstanceOf(Committed.class);
        assertThat(hasRecord(Key.of("locked"))).isTrue();

        script.machine(2).disk().volume().leaveFree(-SimulatedVolume.RESERVE_BYTES / 4);
        script.pass(SPAN);

        assertThat(script.reply(begin(0, getsWith(busy, "only-read"))))
                .matches(outcome -> outcome instanceof Committed
                        || outcome.equals(new Aborted(NotApplied.Reason.CONFLICT)));
        assertThat(hasRecord(Key.of("only-read"))).isFalse();
        assertThat(script.reply(begin(0, Steps.when(List.of(new Comparison(HOT,
                new Conditions(new Conditions.Tags.Any(), null))), new Step.Delete(HOT))))).matches(Steps::isApplied);
    }

    @Test
    void usesOnlyTheMembersOfItsKeys() {
        start(5);
        script.crash(3, 4);
        List<Key> available = IntStream.range(0, 60).mapToObj(i -> Key.of("key-" + i))
                .filter(key -> script.cluster().members(key).stream().filter(Machine::isUp).count() >= 2).toList();

        assertThat(available).hasSizeGreaterThan(20).allSatisfy(key -> assertThat(
                script.reply(begin(0, Steps.when(List.of(), Steps.put(key, "value"))))).matches(Steps::isApplied));
    }

    @Test
    void neitherLocksNorDelaysAKeyThatItReadsBesideAnUnavailableOne() {
        start(5);
        script.crash(3, 4);
        Map<Boolean, List<Key>> isAvailable = IntStream.range(0, 60).mapToObj(i -> Key.of("key-" + i))
                .collect(Collectors
                        .partitioningBy(
                                key -> script.cluster().members(key).stream().filter(Machine::isUp).count() >= 2));
        Key available = Objects.requireNonNull(isAvailable.get(true)).getFirst();
        script.pass(Duration.ofSeconds(15));

        var reader = begin(0, Steps.gets(available, Objects.requireNonNull(isAvailable.get(false)).getFirst()));
        script.pass(Duration.ofMillis(50));
        assertThat(hasRecord(available)).isFalse();
        var writer = begin(0, Steps.when(List.of(), Steps.put(available, "value")));
        script.pass(Duration.ofMillis(200));

        assertThat(writer).isCompletedWithValueMatching(Steps::isApplied);
        assertThat(script.reply(reader))
                .isEqualTo(new Aborted(new FailureCause.NoMajority(List.of("node-3", "node-4"))));
    }

    @Test
    void commitsAsMuchWithOneLeaseAsWithOneLeasePerClient() {
        start(3);
        List<Comparison> leases = IntStream.range(0, 48)
                .mapToObj(i -> Steps.acquire(script, Key.of("lock-" + i), i + 1)).toList();
        script.slowNetwork(Duration.ofMillis(20));

        long separate = commits(leases::get);
        long shared = commits(_ -> leases.getFirst());

        assertThat(outcomes).allMatch(Steps::isApplied);
        assertThat(shared).isGreaterThan(separate * 9 / 10);
    }

    @Test
    void namesTheConflictWhenTooManyClientsCompareOneVersion() {
        start(3);
        Comparison unchanged = new Comparison(HOT,
                Conditions.NONE.andUnchanged(Optional.of(script.put(0, HOT.text(), "value"))));
        script.slowNetwork(Duration.ofMillis(20));

        assertThat(commits(_ -> unchanged)).isPositive();

        assertThat(outcomes).filteredOn(Aborted.class::isInstance)
                .containsOnly(new Aborted(NotApplied.Reason.CONFLICT));
    }

    @Test
    void takesFewLocksInVainWhenSixteenClientsCompareAndWriteTwoOfEightKeys() {
        start(3);
        script.slowNetwork(Duration.ofMillis(2));
        RandomGenerator random = new SplittableRandom(1);
        List<Key> keys = IntStream.range(0, 8).mapToObj(i -> Key.of("hot-" + i)).toList();
        long before = script.datagrams();

        IntStream.range(0, 16).forEach(client -> swapTwo(client % 3, keys, List.of(), new HashMap<>(), random));
        script.pass(SPAN);

        long commits = outcomes.stream().filter(Steps::isApplied).count();
        assertThat((script.datagrams() - before) / commits).isLessThan(MAX_DATAGRAMS);
    }

    /** Retries the same two keys with their new versions until it commits, and then draws two others. */
    private void swapTwo(int through, List<Key> all, List<Key> retried, Map<Key, Version> seen,
            RandomGenerator random) {
        List<Key> keys = retried.isEmpty()
                ? random.ints(0, all.size()).distinct().limit(2).mapToObj(all::get).toList()
                : retried;
        var _ = begin(through, new Transaction(keys.stream()
                .map(key -> new Comparison(key, Conditions.NONE.andUnchanged(Optional.ofNullable(seen.get(key)))))
                .toList(), keys.stream().map(key -> Steps.put(key, "value")).toList(),
                keys.stream().<Step>map(Step.Get::new).toList(), null)).thenAccept(outcome -> {
                    outcomes.add(outcome);
                    for (Result result : outcome instanceof Committed done ? done.results() : List.<Result>of()) {
                        if (result instanceof Result.Stored(var key, var applied)) {
                            seen.put(key, applied.version());
                        } else if (result instanceof Result.Got(var key, var value)) {
                            value.ifPresent(found -> seen.put(key, found.version()));
                        }
                    }
                    swapTwo(through, all, Steps.isApplied(outcome) ? List.of() : keys, seen, random);
                });
    }

    /** Each of 48 clients writes its own key. */
    private long commits(IntFunction<Comparison> condition) {
        outcomes.clear();
        isRepeating = true;
        IntStream.range(0, 48).forEach(client -> repeat(client % 3,
                Steps.when(List.of(condition.apply(client)), Steps.put(Key.of("own-" + client), "value"))));
        script.pass(SPAN);
        isRepeating = false;
        script.pass(SPAN);
        return outcomes.stream().filter(Steps::isApplied).count();
    }

    private void repeat(int through, Transaction transaction) {
        var _ = begin(through, transaction).thenAccept(outcome -> {
            outcomes.add(outcome);
            if (isRepeating) {
                repeat(through, transaction);
            }
        });
    }

    /** The updates need no space, like the renewals of a lock. */
    private void keepRewriting(Key key) {
        Mutation.Function rewrite = new Mutation.Function() {
            @Override
            public Mutation.Next apply(@Nullable Body present) {
                return new Mutation.Next.Value(Scenario.body("value"));
            }

            @Override
            public boolean needsFreeSpace() {
                return false;
            }
        };
        var _ = script.machine(1).node().orElseThrow().write(key, new Mutation(OpId.once(++rewrites),
                Conditions.NONE, new Mutation.Effect.Update(rewrite, null)), Call.within(Scenario.TIMEOUT))
                .thenRun(() -> keepRewriting(key));
    }

    private static Transaction getsWith(Key[] keys, String last) {
        return Steps.gets(Stream.concat(Stream.of(keys), Stream.of(Key.of(last))).toArray(Key[]::new));
    }

    private boolean hasRecord(Key key) {
        return script.cluster().machines().stream()
                .anyMatch(machine -> script.cluster().durable(machine, key).isPresent());
    }

    private List<Object> records() {
        return script.cluster().machines().stream().map(machine -> machine.disk().visible())
                .<Object>flatMap(
                        disk -> disk.keySet().stream().filter(RowName::isRecord).map(row -> row.recordIn(disk)))
                .toList();
    }

    private CompletableFuture<TransactionOutcome> begin(int through, Transaction transaction) {
        return script.machine(through).node().orElseThrow().transact(transaction, Review.NONE,
                Call.within(Scenario.TIMEOUT));
    }
}
