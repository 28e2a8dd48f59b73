package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.RangeOutcome;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.clients.RecordingSubscriber;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/**
 * Scripted scenarios in which the gateway of a transaction stops between its commit and its writes (protocol.md §13).
 * The transaction replaces "old" with "new" in the scenario's key and in a second key.
 */
public final class TransactionScenarios {

    private static final Key SECOND = Key.of("second");
    private static final Duration SLOW_DATAGRAMS = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMillis(600);

    private final ScriptedScenario script;
    private final Key key;
    private List<Transaction.Comparison> conditions = List.of();

    private TransactionScenarios(ScriptedScenario script) {
        this.script = script;
        this.key = Key.of(script.key());
        script.slowNetwork(SLOW_DATAGRAMS);
        script.pass(Duration.ofSeconds(10));
        script.put(0, SECOND.text(), "old");
    }

    private static Ending run(long seed, Consumer<TransactionScenarios> tale) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3),
                script -> tale.accept(new TransactionScenarios(script)));
    }

    /** A reader sees the lock, and is paused until the transaction has been finished and its record removed. */
    public static Ending pausedReader(long seed) {
        return run(seed, tale -> {
            ScriptedScenario script = tale.script;
            script.put(0, "old");
            tale.commitAndCrash();
            CompletableFuture<ReadOutcome> reading = tale.node(2).get(tale.key, Consistency.LINEARIZABLE,
                    Call.within(ScriptedScenario.LONG));
            script.pass(SLOW_DATAGRAMS.dividedBy(2));
            script.freeze(2);
            script.boot(0);
            script.within(Duration.ofSeconds(12), new Fact("the transaction is finished",
                    _ -> !tale.hasRecord(1, _ -> true).isTrueIn(script)));
            script.pass(Duration.ofSeconds(1));
            script.wake(2);
            script.mayOnlyRespond(reading, "new");
        });
    }

    /** The other member has only the open record. */
    public static Ending committedAtOneMember(long seed) {
        return run(seed, tale -> {
            tale.script.put(0, "old");
            var _ = tale.begin(TIMEOUT);
            tale.script.within(TIMEOUT, tale.hasRecord(2, _ -> true));
            Partition cut = tale.script.cut((from, to) -> from == 0 && to == 2);
            tale.script.within(Scenario.TIMEOUT, tale.hasCommit(1));
            tale.script.crash(0);
            tale.script.heal(cut);
            if (tale.hasCommit(2).isTrueIn(tale.script)) {
                throw new DidNotHappenError("only one other member has the commit");
            }
            tale.findSecond(1);
            tale.script.mayOnlyRead(2, "new");
        });
    }

    /** A client writes on condition that the key has changed. */
    public static Ending conditionUnderALock(long seed) {
        return run(seed, tale -> {
            Conditions changed = new Conditions(null, new Conditions.Tags.OneOf(Set.of(tale.script.put(0, "old"))));
            tale.commitAndCrash();
            if (tale.script.reply(tale.script.beginPut(1, "later", changed, Scenario.TIMEOUT)
                    .outcome()) instanceof PreconditionFailed) {
                tale.script.contradict("a condition is judged by the version before a committed transaction");
            }
        });
    }

    /** A transaction reads both keys. */
    public static Ending collectUnderALock(long seed) {
        return run(seed, tale -> {
            tale.script.put(0, "old");
            tale.commitAndCrash();
            if (tale.script.reply(tale.node(1).transact(Steps.gets(tale.key, SECOND), Review.NONE,
                    Call.within(Scenario.TIMEOUT))) instanceof Committed read && Steps.values(read).contains("old")) {
                tale.script.contradict("a transaction reads the value before a committed transaction");
            }
        });
    }

    /** A client lists the key. */
    public static Ending listingUnderALock(long seed) {
        return run(seed, tale -> {
            Version old = tale.script.put(0, "old");
            tale.commitAndCrash();
            RangeOutcome listed = tale.script.reply(tale.node(1)
                    .list(new KeyRanges(List.of(KeyRange.of("", ""))), 10, Call.within(Scenario.TIMEOUT)));
            if (listed instanceof RangePage page && page.entries().stream()
                    .anyMatch(entry -> entry instanceof RangePage.Found found && found.version().equals(old))) {
                tale.script.contradict("a listing has the version before a committed transaction");
            }
        });
    }

    /** A client lists the key with its value. */
    public static Ending valuesUnderALock(long seed) {
        return run(seed, tale -> {
            tale.script.put(0, "old");
            tale.commitAndCrash();
            tale.script.boot(0);
            tale.script.untilReady();
            RangeOutcome listed = tale.script.reply(tale.node(1).list(new KeyRanges(List.of(KeyRange.of("", ""))), 10,
                    ListingDetail.SMALL_VALUES, Call.within(Scenario.TIMEOUT)));
            if (listed instanceof RangePage page
                    && page.keys().stream().anyMatch(found -> Scenario.body("old").equals(found.body()))) {
                tale.script.contradict("a listing has the value before a committed transaction");
            }
        });
    }

    /** The TTL of the old value passes under the lock. */
    public static Ending expiryUnderALock(long seed) {
        return run(seed, tale -> {
            tale.script.lease(0, "old", Duration.ofSeconds(1));
            tale.commitAndCrash();
            tale.script.pass(Duration.ofMillis(1_800));
            tale.script.mayOnlyRead(1, "new");
        });
    }

    /** The gateway is cut off until its deadline, and can reach the keys again afterwards. */
    public static Ending commitUnheard(long seed) {
        return run(seed, tale -> {
            tale.script.put(0, "old");
            tale.script.slowDisk(1, SLOW_DATAGRAMS);
            tale.script.slowDisk(2, SLOW_DATAGRAMS);
            int holder = tale.untilCommitted();
            Partition silence = tale.script.isolate(0);
            tale.findSecond(holder);
            tale.script.pass(TIMEOUT);
            tale.script.heal(silence);
            tale.script.pass(Duration.ofSeconds(2));
            tale.script.mayOnlyRead(1, "new");
        });
    }

    /** A subscriber watches an absent key that a transaction locks, but only reads. */
    public static Ending lockOfAnAbsentKey(long seed) {
        return run(seed, tale -> {
            tale.script.put(0, "old");
            tale.script.delete(0);
            tale.script.pass(Duration.ofSeconds(2));
            RecordingSubscriber subscriber = new RecordingSubscriber();
            var _ = tale.node(1).watch(new WatchedKeys.Many(new KeyRanges(List.of(KeyRange.of("", "")))),
                    ResumePoint.NOW, subscriber);
            tale.script.within(Duration.ofSeconds(5), new Fact("the subscriber is live", _ -> subscriber.isLive()));
            CompletableFuture<Runnable> approval = new CompletableFuture<>();
            var _ = tale.node(0).transact(
                    new Transaction(List.of(), List.of(new Step.Get(tale.key), Steps.put(SECOND, "new")), List.of(),
                            null),
                    (draft, done) -> approval.complete(() -> Review.NONE.check(draft, done)),
                    Call.within(Scenario.TIMEOUT));
            Runnable approve = tale.script.reply(approval);
            tale.script.pass(Duration.ofSeconds(1));
            approve.run();
            tale.script.pass(Duration.ofSeconds(1));
            if (subscriber.reported().contains("put " + tale.key.text())) {
                tale.script.contradict("a subscriber is told of a value that nobody has written");
            }
        });
    }

    /** Transactions push a keyed write out of the key's history, and its client then retries it. */
    public static Ending retryBehindTransactions(long seed) {
        return run(seed, tale -> {
            Mutation keyed = new Mutation(new OpId(1, seed), Conditions.NONE,
                    new Mutation.Effect.Put(Scenario.body("old"), null));
            tale.script.reply(tale.node(1).write(tale.key, keyed, Call.within(Scenario.TIMEOUT)));
            for (int i = 0; i <= WriteHistory.REMEMBERED; i++) {
                tale.script.reply(tale.begin(Scenario.TIMEOUT));
            }
            tale.script.find(1, "new");
            tale.script.reply(tale.node(1).write(tale.key, keyed, Call.within(Scenario.TIMEOUT)));
            tale.script.mayOnlyRead(1, "new");
        });
    }

    private CompletableFuture<TransactionOutcome> begin(Duration timeout) {
        List<Step> puts = Stream.of(key, SECOND)
                .<Step>map(each -> new Step.Put(each, Scenario.body("new"), null, false))
                .toList();
        return node(0).transact(new Transaction(conditions, puts, List.of(), null), Review.NONE, Call.within(timeout));
    }

    /** Runs the transaction until a member other than its gateway has the committed record, and returns that member. */
    private int untilCommitted() {
        var _ = begin(TIMEOUT);
        Fact atFirst = hasCommit(1);
        Fact atSecond = hasCommit(2);
        script.within(TIMEOUT, new Fact("a member has the commit",
                _ -> atFirst.isTrueIn(script) || atSecond.isTrueIn(script)));
        return atFirst.isTrueIn(script) ? 1 : 2;
    }

    /** Afterwards a client has seen the transaction's write of the second key, and the first is still locked. */
    private void commitAndCrash() {
        int holder = untilCommitted();
        script.crash(0);
        findSecond(holder);
    }

    private void findSecond(int through) {
        ReadOutcome outcome = script
                .reply(node(through).get(SECOND, Consistency.LINEARIZABLE, Call.within(Scenario.TIMEOUT)));
        if (!(outcome instanceof Read(var value) && value.orElseThrow().body().equals(Scenario.body("new")))) {
            throw new DidNotHappenError("a client finds the transaction's value: " + outcome);
        }
    }

    private Fact hasCommit(int machine) {
        return hasRecord(machine, record -> record.body().value().length() > 1);
    }

    private Fact hasRecord(int machine, Predicate<StoredRecord> matches) {
        return new Fact("node-" + machine + " has the transaction's record", _ -> {
            Map<RowName, byte[]> disk = script.machine(machine).disk().visible();
            return disk.keySet().stream().filter(row -> row.isRecord() && DurableRows.keyOf(row.bytes()).isInternal())
                    .flatMap(row -> row.recordIn(disk).stream())
                    .anyMatch(record -> !record.header().tombstone() && matches.test(record));
        });
    }

    private Node node(int machine) {
        return script.machine(machine).node().orElseThrow();
    }
}
