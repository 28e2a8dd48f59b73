package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.register.transaction.Transaction.Comparison;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.dht.register.transaction.TransactionOutcome;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/**
 * Scripted scenarios of transactions that read keys without locking them (protocol.md X10, X11). A client has the lease
 * of a lock, and the scenario's key is "old". A paused review holds a transaction between its reads and its commit.
 */
public final class GuardScenarios {

    private static final Key LOCK = Key.of("lock");
    private static final Key OTHER = Key.of("other");
    private static final Duration LATENCY = Duration.ofMillis(5);
    /** Enough for several rounds, and much less than the second after which a waiting operation aborts another. */
    private static final Duration A_WHILE = Duration.ofMillis(250);

    private final ScriptedScenario script;
    private final Key key;
    private final List<Comparison> lease;

    private GuardScenarios(ScriptedScenario script) {
        this.script = script;
        this.key = Key.of(script.key());
        script.slowNetwork(LATENCY);
        script.pass(Duration.ofSeconds(10));
        script.put(0, "old");
        this.lease = List.of(Steps.acquire(script, LOCK, 1));
    }

    private static Ending run(long seed, Consumer<GuardScenarios> scenario) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3),
                script -> scenario.accept(new GuardScenarios(script)));
    }

    /** A transaction whose first review waits until it is approved. */
    private record Paused(CompletableFuture<TransactionOutcome> outcome, Runnable approve) {}

    /** The next holder reads the key while its predecessor is about to commit. */
    public static Ending successorReads(long seed) {
        return run(seed, it -> it.readAsSuccessor(() -> it.script.beginGet(2)
                .thenApply(read -> read instanceof Read(var value) && Steps.text(value).equals("old"))));
    }

    /** The next holder reads the key in a transaction. */
    public static Ending successorCollects(long seed) {
        return run(seed, it -> it.readAsSuccessor(() -> it.begin(2, Steps.gets(it.key, OTHER))
                .thenApply(read -> read instanceof Committed done && Steps.values(done).contains("old"))));
    }

    /** The predecessor is about to delete a second lock, with whose lease a later transaction is guarded. */
    public static Ending guardUnderAGuardedLock(long seed) {
        return run(seed, it -> {
            List<Comparison> second = List.of(Steps.acquire(it.script, OTHER, 2));
            Paused first = it.pause(0, Steps.when(it.lease, new Step.Delete(OTHER)));
            Steps.acquire(it.script, LOCK, 3);
            it.forbidBoth(first, it.begin(2, Steps.when(second, Steps.put(it.key, "new"))).thenApply(Steps::isApplied));
        });
    }

    /** The lease ends, and the next holder reads the key, while the guarded transaction waits for the key's lock. */
    public static Ending leaseEndsBeforeTheLocks(long seed) {
        return run(seed, it -> {
            Paused blocker = it.pause(2, Steps.when(List.of(), new Step.Get(it.key), Steps.put(OTHER, "any")));
            var guarded = it.begin(0, Steps.when(it.lease, Steps.put(it.key, "new")));
            it.script.pass(A_WHILE);
            Steps.acquire(it.script, LOCK, 2);
            it.script.find(1, "old");
            blocker.approve.run();
            if (Steps.isApplied(it.script.reply(guarded))) {
                it.script.contradict("a write is ordered after the end of its lease");
            }
        });
    }

    /** Each of two transactions deletes the guard of the other. */
    public static Ending crossedGuards(long seed) {
        return run(seed, it -> {
            List<Comparison> second = List.of(Steps.acquire(it.script, OTHER, 2));
            var one = it.begin(0, Steps.when(it.lease, new Step.Delete(OTHER)));
            var other = it.begin(2, Steps.when(second, new Step.Delete(LOCK)));
            it.script.pass(A_WHILE.multipliedBy(3));
            if (!one.isDone() || !other.isDone() || Steps.isApplied(one.join()) == Steps.isApplied(other.join())) {
                it.script.contradict("exactly one must be applied soon: " + one.getNow(null) + other.getNow(null));
            }
        });
    }

    /** The review of a guarded transaction reads the value that it replaces, as a history does. */
    public static Ending reviewReadsItsKey(long seed) {
        return run(seed, it -> {
            Node node = it.node(0);
            var outcome = node.transact(Steps.when(it.lease, Steps.put(it.key, "new")), (draft, done) -> {
                var _ = node.getLocked(it.key, Call.within(Scenario.TIMEOUT))
                        .thenRun(() -> Review.NONE.check(draft, done));
            }, Call.within(Scenario.TIMEOUT));
            it.script.pass(A_WHILE);
            if (!outcome.isDone()) {
                it.script.contradict("a review waits for its own transaction");
            }
        });
    }

    /** Every review takes longer than a reader waits, and a client polls the key. */
    public static Ending slowReviewBesideAReader(long seed) {
        return run(seed, it -> {
            Queue<Runnable> reviews = new ArrayDeque<>();
            var outcome = it.node(0).transact(Steps.when(it.lease, Steps.put(it.key, "new")),
                    (draft, done) -> reviews.add(() -> Review.NONE.check(draft, done)),
                    Call.within(Duration.ofSeconds(8)));
            while (!outcome.isDone()) {
                it.script.pass(A_WHILE);
                var _ = it.script.beginGet(1);
                it.script.pass(A_WHILE.multipliedBy(5));
                Optional.ofNullable(reviews.poll()).ifPresent(Runnable::run);
            }
            if (!Steps.isApplied(outcome.join())) {
                it.script.contradict("a reader starves a slow transaction: " + outcome.join());
            }
        });
    }

    /** A transaction is retried after its lease has ended. Its other list writes too, so the retry takes locks. */
    public static Ending retryAfterTheLease(long seed) {
        return run(seed, it -> {
            Transaction keyed = new Transaction(it.lease, List.of(Steps.put(it.key, "new")),
                    List.of(Steps.put(it.key, "lost")), new OpId(1, seed));
            it.expect(true, keyed);
            Steps.acquire(it.script, LOCK, 2);
            it.script.reply(it.begin(1, keyed));
            it.script.mayOnlyRead(2, "new");
        });
    }

    /** A request is refused, and another copy of it arrives when its condition holds. */
    public static Ending copyAfterARefusal(long seed) {
        return run(seed, it -> {
            Transaction keyed = new Transaction(
                    List.of(new Comparison(OTHER, new Conditions(new Conditions.Tags.Any(), null))),
                    List.of(Steps.put(it.key, "new")), List.of(), new OpId(1, seed));
            it.expect(false, keyed);
            it.script.put(0, OTHER.text(), "any");
            it.script.pass(A_WHILE);
            it.script.reply(it.begin(1, keyed));
            it.script.mayOnlyRead(2, "old");
        });
    }

    /** Two keys have one expiry, which passes between the rounds that lock them. */
    public static Ending expiryBetweenTwoLocks(long seed) {
        return run(seed, it -> {
            Duration timeToLive = A_WHILE.multipliedBy(3);
            it.expect(true, Steps.when(List.of(), new Step.Put(it.key, Scenario.body("brief"), timeToLive, false),
                    new Step.Put(OTHER, Scenario.body("brief"), timeToLive, false)));
            Paused blocker = it.pause(2, Steps.when(List.of(), new Step.Get(OTHER), new Step.Delete(LOCK)));
            var both = it.begin(0, Steps.when(List.of(), new Step.Get(it.key), new Step.Get(OTHER),
                    Steps.put(Key.of("third"), "any")));
            it.script.pass(timeToLive);
            blocker.approve.run();
            if (it.script.reply(both) instanceof Committed read && Set.copyOf(Steps.values(read)).size() > 1) {
                it.script.contradict("only one of two keys with the same expiry has expired");
            }
        });
    }

    /**
     * A transaction expects to write, but selects its gets under the locks. It loses the lock of one key before it has
     * the lock of the other, and that other key is written later.
     */
    public static Ending abortedBeforeItsLastLock(long seed) {
        return run(seed, it -> {
            Comparison absent = new Comparison(OTHER, Conditions.NONE.andUnchanged(Optional.empty()));
            CompletableFuture<Runnable> release = new CompletableFuture<>();
            var _ = it.node(1).transact(Steps.when(List.of(), new Step.Delete(LOCK)),
                    (draft, done) -> release.complete(() -> Review.NONE.check(draft, done)),
                    Call.within(Scenario.TIMEOUT));
            it.script.reply(release);
            // This one is older than the reader, and waits in the queue of its gateway.
            var older = it.begin(1, Steps.when(List.of(), new Step.Delete(LOCK), Steps.put(it.key, "new")));
            Paused blocker = it.pause(2, Steps.when(List.of(), Steps.put(OTHER, "later")));
            var reader = it.begin(0, new Transaction(List.of(absent), List.of(new Step.Delete(OTHER)),
                    List.of(new Step.Get(it.key), new Step.Get(OTHER)), null));
            it.script.pass(A_WHILE);
            release.join().run();
            it.script.reply(older);
            it.script.find(1, "new");
            blocker.approve.run();
            if (it.script.reply(reader) instanceof Committed read
                    && Steps.values(read).equals(List.of("old", "later"))) {
                it.script.contradict("a transaction reads a later write without an earlier one");
            }
        });
    }

    private void readAsSuccessor(Supplier<CompletableFuture<Boolean>> readsOldValue) {
        Paused predecessor = pause(0, Steps.when(lease, Steps.put(key, "new")));
        Steps.acquire(script, LOCK, 2);
        forbidBoth(predecessor, readsOldValue.get());
    }

    /** The later operation began after the end of the lease, so it must be ordered after the guarded transaction. */
    private void forbidBoth(Paused guarded, CompletableFuture<Boolean> missesItsWrite) {
        script.pass(A_WHILE);
        guarded.approve.run();
        if (!Steps.isApplied(script.reply(guarded.outcome))) {
            throw new DidNotHappenError("the guarded transaction commits: " + guarded.outcome.join());
        }
        if (script.reply(missesItsWrite)) {
            script.contradict("a write is ordered after the end of its lease");
        }
    }

    private Paused pause(int through, Transaction transaction) {
        CompletableFuture<Runnable> approval = new CompletableFuture<>();
        var outcome = node(through).transact(transaction, (draft, done) -> {
            if (!approval.complete(() -> Review.NONE.check(draft, done))) {
                Review.NONE.check(draft, done);
            }
        }, Call.within(Scenario.TIMEOUT));
        return new Paused(outcome, script.reply(approval));
    }

    private void expect(boolean isApplied, Transaction transaction) {
        TransactionOutcome outcome = script.reply(begin(0, transaction));
        if (!(outcome instanceof Committed) || Steps.isApplied(outcome) != isApplied) {
            throw new DidNotHappenError("the conditions are " + isApplied + ": " + outcome);
        }
    }

    private CompletableFuture<TransactionOutcome> begin(int through, Transaction transaction) {
        return node(through).transact(transaction, Review.NONE, Call.within(Scenario.TIMEOUT));
    }

    private Node node(int machine) {
        return script.machine(machine).node().orElseThrow();
    }
}
