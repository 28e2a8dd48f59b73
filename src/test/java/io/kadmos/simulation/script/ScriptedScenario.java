package io.kadmos.simulation.script;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.World;
import io.kadmos.simulation.security.Insider;

/**
 * A DSL that describes, step by step, what happens to an otherwise fault-free cluster and one key. Time passes only
 * while a step waits. A step that does not happen ends the scenario, because the remaining steps would prove nothing;
 * an invariant violation ends it too. A scenario finishes by asserting what a client may observe.
 */
public final class ScriptedScenario {

    /** A long client timeout, which exceeds the time for which tombstones are kept. */
    public static final Duration LONG = Duration.ofSeconds(90);
    /** The time from the start of a new epoch until the tombstones of the previous epoch are purged. */
    public static final Duration UNTIL_FORGOTTEN = SimulatedNodes.SLOTS.forgetAfter().plusSeconds(2);
    private static final Duration LOOK = Duration.ofMillis(5);

    private final Scenario scenario;
    private final Neighbourhood neighbourhood;

    /** A process that has the cluster secret but is not a node. */
    public Insider insider() {
        return new Insider(scenario.world(), cluster());
    }

    private ScriptedScenario(Scenario scenario, Neighbourhood neighbourhood) {
        this.scenario = scenario;
        this.neighbourhood = neighbourhood;
    }

    /** Creates a ready cluster, and picks a key for which the given machines have this order of distance. */
    public ScriptedScenario(SimulationOptions options, List<Integer> leastOrder) {
        this(new Scenario(options), Neighbourhood.of(options, leastOrder));
    }

    /** Runs a scenario on a ready cluster. */
    public static Ending run(SimulationOptions options, Consumer<ScriptedScenario> tale) {
        return run(options, List.of(), tale);
    }

    /** Runs a scenario on a ready cluster, with a key for which the given machines have this order of distance. */
    public static Ending run(SimulationOptions options, List<Integer> leastOrder, Consumer<ScriptedScenario> tale) {
        return ending(() -> new ScriptedScenario(options, leastOrder), tale);
    }

    /** Runs a scenario on machines that have not been booted yet. */
    public static Ending runFromBootstrap(SimulationOptions options, Consumer<ScriptedScenario> tale) {
        return ending(
                () -> new ScriptedScenario(Scenario.beforeBootstrap(options), Neighbourhood.of(options, List.of())),
                tale);
    }

    private static Ending ending(Supplier<ScriptedScenario> beginning, Consumer<ScriptedScenario> tale) {
        try {
            ScriptedScenario script = beginning.get();
            tale.accept(script);
            script.checkFindings();
            return Ending.HELD;
        } catch (FoundError found) {
            return Ending.contradiction(String.valueOf(found.getMessage()));
        } catch (DidNotHappenError missing) {
            return Ending.didNotHappen(String.valueOf(missing.getMessage()));
        }
    }

    /** The present and future machines, nearest to the key first. */
    public List<Integer> nearest() {
        return neighbourhood.nearest();
    }

    /** Other keys of the key's slot. */
    public List<String> otherKeys(int count) {
        return neighbourhood.otherKeys().limit(count).toList();
    }

    public String key() {
        return neighbourhood.key();
    }

    public Slot slot() {
        return neighbourhood.slot();
    }

    public World world() {
        return scenario.world();
    }

    public Cluster cluster() {
        return scenario.cluster();
    }

    public Machine machine(int index) {
        return scenario.machine(index);
    }

    public void boot(int... machines) {
        for (int machine : machines) {
            cluster().boot(machine(machine));
        }
    }

    public void bootAll() {
        cluster().bootAll();
    }

    public void untilReady() {
        scenario.untilReady();
    }

    public void crash(int... machines) {
        for (int machine : machines) {
            machine(machine).crash();
        }
    }

    /** Restarts a process, which loses its in-memory state. */
    public void restart(int machine) {
        crash(machine);
        boot(machine);
    }

    /** Drains a node; its machine then leaves permanently. */
    public void drain(int machine) {
        Machine departing = machine(machine);
        departing.drain(() -> {
            departing.depart();
            departing.crash();
        });
    }

    public void freeze(int machine) {
        machine(machine).freeze(LONG);
    }

    public void wake(int machine) {
        machine(machine).wake();
    }

    public void slowDisk(int machine, Duration sync) {
        machine(machine).disk().health(new DiskHealth(sync, 0, 0));
    }

    public void goodDisk(int machine) {
        machine(machine).disk().health(DiskHealth.GOOD);
    }

    /** Kills the process and replaces its disk with an empty one. */
    public void loseDisk(int machine) {
        machine(machine).loseDisk(cluster().newDisk());
    }

    /** Starts a copy of a disk next to another machine, while the original keeps running. */
    public Machine startCopy(int original, int beside) {
        Machine copy = cluster().copy(machine(original), beside);
        copy.boot(copy.endpoint());
        return copy;
    }

    public void takeSnapshot(int machine) {
        machine(machine).disk().takeSnapshot();
    }

    /** Kills the process and rolls its disk back to the snapshot. */
    public void rollBack(int machine) {
        machine(machine).rollBack(cluster().newDisk());
    }

    /** Corrupts the row of the key, which is the only row on the disk. */
    public void corrupt(int machine) {
        machine(machine).disk().rot();
        expect(Facts.isCorrupt(machine));
    }

    public Instant wallTime(int machine) {
        return machine(machine).clock().wallTime();
    }

    public Partition isolate(int machine) {
        return scenario.isolate(machine);
    }

    public Partition cut(Partition partition) {
        scenario.network().cut(partition);
        return partition;
    }

    public void heal(Partition partition) {
        scenario.network().heal(partition);
    }

    /** The number of datagrams that the network has carried. */
    public long datagrams() {
        return scenario.network().carried();
    }

    /** Delays every datagram that is sent from now on. */
    public void distance(Duration oneWay) {
        scenario.network().distance(oneWay);
    }

    public void slowNetwork(Duration latency) {
        scenario.network().conditions(new NetworkConditions(latency, 0, 0, 0, 0));
    }

    /** Makes the network lose this share of all datagrams. */
    public void loseDatagrams(double rate) {
        scenario.network().conditions(new NetworkConditions(NetworkConditions.CALM.latency(), 0, rate, 0, 0));
    }

    /** Restores normal latency; partitions remain. */
    public void fastNetwork() {
        scenario.network().conditions(NetworkConditions.CALM);
    }

    /** Restores normal latency and heals all partitions. */
    public void calm() {
        scenario.network().calm();
    }

    /** Writes the key, expects an acknowledgement and returns the version. */
    public Version put(int through, String value) {
        return put(through, key(), value);
    }

    /** Writes the given key, expects an acknowledgement and returns the version. */
    public Version put(int through, String key, String value) {
        return acknowledged("the put of " + value + " to " + key + " through node-" + through,
                scenario.put(through, key, value));
    }

    /** Writes the key with a TTL and expects an acknowledgement. */
    public void lease(int through, String value, Duration timeToLive) {
        if (!tryLease(through, value, timeToLive)) {
            throw new DidNotHappenError("the lease of " + value + " through node-" + through + " is acknowledged");
        }
    }

    /** Writes the key with a TTL and returns whether the write was acknowledged. */
    public boolean tryLease(int through, String value, Duration timeToLive) {
        Mutation lease = scenario.mutation(new Effect.Put(Scenario.body(value), timeToLive));
        return scenario.write(through, key(), lease) instanceof Written;
    }

    /** Deletes the key and expects an acknowledgement. */
    public void delete(int through) {
        delete(through, key());
    }

    /** Deletes the given key and expects an acknowledgement. */
    public void delete(int through, String key) {
        var _ = acknowledged("the delete of " + key + " through node-" + through, scenario.delete(through, key));
    }

    /** Writes the key, asserts that the write is acknowledged within the time limit, and returns its version. */
    public Version mustPut(int through, String value, Duration bound) {
        Writing writing = beginPut(through, value, Conditions.NONE, bound);
        if (reply(writing.outcome()) instanceof Written written) {
            checkFindings();
            return written.applied().version();
        }
        contradict(writing.write() + " through node-" + through + " ends as " + writing.outcome().getNow(null));
        throw new IllegalStateException("a contradiction ends the scenario");
    }

    private Version acknowledged(String write, WriteOutcome outcome) {
        checkFindings();
        if (outcome instanceof Written written) {
            return written.applied().version();
        }
        throw new DidNotHappenError(write + " is acknowledged: " + outcome);
    }

    /** Starts a write of the key with a long timeout. */
    public Writing beginPut(int through, String value) {
        return beginPut(through, value, Conditions.NONE, LONG);
    }

    /** Starts a conditional write of the key with the given timeout. */
    public Writing beginPut(int through, String value, Conditions conditions, Duration timeout) {
        return new Writing("the put of " + value, node(through).write(Key.of(key()),
                scenario.mutation(new Effect.Put(Scenario.body(value), null), conditions), Call.within(timeout)));
    }

    /** A write in progress. */
    public record Writing(String write, CompletableFuture<WriteOutcome> outcome) {

        public Fact isAnswered() {
            return new Fact(write + " has an answer", _ -> outcome.isDone());
        }

        public Fact isAcknowledged() {
            return new Fact(write + " is acknowledged", _ -> outcome.getNow(null) instanceof Written);
        }
    }

    /** Waits for the outcome of an operation, whether it succeeds or not. */
    public <T> T reply(CompletableFuture<T> operation) {
        return scenario.join(operation);
    }

    /** Starts a read of the key. */
    public CompletableFuture<ReadOutcome> beginGet(int through) {
        return node(through).get(Key.of(key()), Consistency.LINEARIZABLE, Call.within(Scenario.TIMEOUT));
    }

    /** Reads the key and returns the value, "nothing", or the reason why the read failed. */
    public String read(int through) {
        return text(reply(beginGet(through)));
    }

    /** Reads the key and expects this value. */
    public void find(int through, String value) {
        String read = read(through);
        checkFindings();
        if (!read.equals(value)) {
            throw new DidNotHappenError("a client finds " + value + " through node-" + through + ": it reads " + read);
        }
    }

    private Node node(int machine) {
        return machine(machine).node().orElseThrow(() -> new DidNotHappenError("node-" + machine + " runs"));
    }

    public void pass(Duration duration) {
        scenario.pass(duration);
        checkFindings();
    }

    /** Expects a condition to become true within a time limit. */
    public void within(Duration bound, Fact fact) {
        passUntil(fact, bound);
        if (!fact.isTrueIn(this)) {
            throw new DidNotHappenError("within " + bound + ": " + fact);
        }
    }

    /** Advances time until a condition holds or the time limit is reached; the scenario continues either way. */
    public void passUntil(Fact fact, Duration bound) {
        long end = scenario.world().scheduler().nowNanos() + bound.toNanos();
        while (!fact.isTrueIn(this) && scenario.world().scheduler().nowNanos() < end) {
            pass(LOOK);
        }
    }

    /** Expects a condition to hold now. */
    public void expect(Fact fact) {
        if (!fact.isTrueIn(this)) {
            throw new DidNotHappenError("by now: " + fact);
        }
    }

    /** Asserts that a read of the key returns this value or fails; any other value is a violation. */
    public void mayOnlyRead(int through, String expected) {
        mayOnlyRespond(beginGet(through), expected);
    }

    /** Asserts that a read in progress returns this value or fails; any other value is a violation. */
    public void mayOnlyRespond(CompletableFuture<ReadOutcome> reading, String expected) {
        ReadOutcome outcome = reply(reading);
        if (outcome instanceof Read && !text(outcome).equals(expected)) {
            contradict("reads " + text(outcome) + " where " + expected + " was acknowledged");
        }
        checkFindings();
    }

    /** Asserts that a read of the key returns this value; any other value or a failure is a violation. */
    public void mustRead(int through, String expected) {
        String read = read(through);
        if (!read.equals(expected)) {
            contradict("reads " + read + " through node-" + through + " where it must read " + expected);
        }
        checkFindings();
    }

    /** Reports a violation. */
    public void contradict(String what) {
        scenario.world().findings().add(what);
        checkFindings();
    }

    private void checkFindings() {
        if (!scenario.world().findings().isEmpty()) {
            throw new FoundError(scenario.world().findings());
        }
    }

    private static String text(ReadOutcome outcome) {
        return switch (outcome) {
            case Read(var value) -> value.map(found -> new String(found.body().value().array(),
                    StandardCharsets.UTF_8)).orElse("nothing");
            case NotApplied(var reason) -> reason.toString();
        };
    }
}
