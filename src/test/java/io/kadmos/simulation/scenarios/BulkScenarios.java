package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.hasWritten;
import static io.kadmos.simulation.script.Facts.holds;
import static io.kadmos.simulation.script.Facts.isActive;
import static io.kadmos.simulation.script.Facts.isServing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RegisterSettings;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Blind writes of a bulk copy (protocol.md T15), and groups of writes (protocol.md R37). */
public final class BulkScenarios {

    private static final Duration MOVE = Duration.ofSeconds(30);
    private static final Conditions IF_ABSENT = new Conditions(null, new Conditions.Tags.Any());

    private BulkScenarios() {}

    /** A node is asked to pre-copy a slot for another epoch, and then again for the first one. */
    public static Ending copiedTwice(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 4), script -> {
            int outsider = script.nearest().getLast();
            script.put(0, "hello");
            List<Member> members = script.cluster().configurations(script.slot()).getFirst().members();
            for (int epoch : List.of(1, 1, 7, 1)) {
                send(script, outsider, new Request.PreCopy(List.of(new SlotEpoch(script.slot(), epoch)), members));
                script.pass(Duration.ofMillis(epoch == 1 ? 100 : 5));
            }
            script.expect(holds(outsider));
            RowName digest = new RowName(DurableRows.nameOfDigest(script.slot()));
            int counted = DurableRows
                    .readRowCount(Objects.requireNonNull(script.machine(outsider).disk().durable().get(digest)));
            if (counted != 1) {
                script.contradict("the digest of the copy counts " + counted + " rows, where the slot has one");
            }
        });
    }

    /** A request that the joining replica rejects has cached the row as absent before the pre-copy stores it. */
    public static Ending cachedBeforeTheCopy(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 1).withSpares(1, 1), List.of(1, 0), script -> {
            script.put(0, "hello");
            script.boot(1);
            script.within(MOVE, isServing(1));
            script.expect(holds(1).not());
            for (int i = 0; i < 6_000 && !holds(1).isTrueIn(script); i++) {
                send(script, 1, new Request.Query(new SlotEpoch(script.slot(), 1), Key.of(script.key()),
                        BodyInclusion.ALWAYS));
                script.pass(Duration.ofMillis(5));
            }
            script.within(MOVE, isActive(1, 2));
            script.mayOnlyRead(1, "hello");
        });
    }

    /** A group tries to create a key that exists. */
    public static Ending groupOfAnExistingKey(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(0, "hello");
            script.reply(beginGroup(script, 1));
            script.mustRead(2, "hello");
        });
    }

    /** Only a member that has missed the key's write responds to the PREPARE of a group, but all get its ACCEPT. */
    public static Ending groupPromisedByOne(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            Partition alone = script.isolate(2);
            script.put(0, "hello");
            script.pass(Duration.ofSeconds(3));
            CompletableFuture<List<Key>> group = beginGroup(script, 2);
            script.pass(Scenario.TIMEOUT.dividedBy(2).minusMillis(1));
            script.heal(alone);
            script.reply(group);
            script.pass(Duration.ofSeconds(1));
            script.mustRead(0, "hello");
        });
    }

    /** The disks of two members hang between the phases of a group, which is that of an import or of a batch. */
    public static Ending groupAcceptedByOne(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.distance(Duration.ofMillis(30));
            CompletableFuture<Boolean> isWritten = seed % 2 == 0
                    ? beginBatch(script, 0, Conditions.NONE).thenApply(Written.class::isInstance)
                    : beginGroup(script, 0).thenApply(created -> !created.isEmpty());
            if (acceptOnlyOnTheGateway(script, isWritten)) {
                script.contradict("a key is reported as written while only node-0 has stored it");
            }
        });
    }

    /** The write of a batch continues alone after only one member has accepted it in its group. */
    public static Ending continuedAfterItsGroup(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.distance(Duration.ofMillis(30));
            if (acceptOnlyOnTheGateway(script, beginBatch(script, 0, Conditions.NONE)) instanceof NotApplied) {
                script.contradict("a write that node-0 has stored is reported as not applied");
            }
        });
    }

    /** A batch tries to create a key that exists, through a member that has missed its write. */
    public static Ending batchOverAnExistingKey(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            Partition alone = script.cut((from, to) -> from == 0 && to == 2);
            script.put(0, "hello");
            script.pass(Duration.ofSeconds(2));
            script.heal(alone);
            script.expect(holds(2).not());
            if (script.reply(beginBatch(script, 2, IF_ABSENT)) instanceof Written) {
                script.contradict("a batch creates a key that exists");
            }
        });
    }

    private static <T> T acceptOnlyOnTheGateway(ScriptedScenario script, CompletableFuture<T> write) {
        script.within(Scenario.TIMEOUT, hasWritten(0));
        script.machine(1).disk().hang(true);
        script.machine(2).disk().hang(true);
        T outcome = script.reply(write);
        script.expect(holds(0));
        return outcome;
    }

    /** Puts the key as the last of so many lines that it is in a group. */
    private static CompletableFuture<WriteOutcome> beginBatch(ScriptedScenario script, int through,
            Conditions conditions) {
        Node node = script.machine(through).node().orElseThrow();
        List<String> keys = new ArrayList<>(script.otherKeys(2 * RegisterSettings.DEFAULT.shortBurst()));
        keys.add(script.key());
        return keys.stream().map(key -> node.write(Key.of(key),
                new Mutation(OpId.once(keys.indexOf(key)), conditions,
                        new Mutation.Effect.Put(Scenario.body("line"), null)),
                Call.within(Scenario.TIMEOUT).inBulk())).toList().getLast();
    }

    private static void send(ScriptedScenario script, int machine, Request request) {
        script.insider().send(script.machine(machine),
                new MessageCodec().encode(new Envelope(script.world().scheduler().nowNanos(), 1_000, 0, request)));
    }

    private static CompletableFuture<List<Key>> beginGroup(ScriptedScenario script, int through) {
        Mutation put = new Mutation(new OpId(1, 1), IF_ABSENT,
                new Mutation.Effect.Put(Scenario.body("imported"), null));
        return script.machine(through).node().orElseThrow().createAll(Map.of(Key.of(script.key()), put),
                Call.within(Scenario.TIMEOUT));
    }
}
