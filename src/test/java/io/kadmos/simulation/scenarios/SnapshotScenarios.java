package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios for the snapshots of backups (protocol.md §14), with three copies. */
public final class SnapshotScenarios {

    private static final Call CALL = Call.within(Duration.ofSeconds(5));

    private SnapshotScenarios() {}

    /** The snapshots have a commit on one member only, and the transaction's keys are read from different quorums. */
    public static Ending commitInFlight(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 4), script -> {
            Key other = Key.of(script.otherKeys(1).getFirst());
            List<Integer> nearest = script.nearest();
            script.pass(Duration.ofSeconds(10));
            script.put(0, "old");
            script.put(0, other.text(), "old");
            commitAtOneMember(script, other, nearest.getLast(), nearest.get(1));
            BackupSnapshot snapshot = take(script, nearest.getFirst());
            Partition withoutHolder = script.isolate(nearest.get(1));
            String first = read(script, snapshot, Key.of(script.key()));
            script.heal(withoutHolder);
            script.isolate(nearest.get(2));
            String second = read(script, snapshot, other);
            if (!first.equals("old") || !second.equals("old")) {
                script.contradict("a backup has " + first + " and " + second + " of one transaction");
            }
        });
    }

    /** The ACCEPT of the commit reaches one member, and the gateway, which is no member, restarts. */
    private static void commitAtOneMember(ScriptedScenario script, Key other, int gateway, int holder) {
        CompletableFuture<Runnable> approval = new CompletableFuture<>();
        var _ = script.machine(gateway).node().orElseThrow().transact(
                Steps.when(List.of(), Steps.put(Key.of(script.key()), "new"), Steps.put(other, "new")),
                (draft, done) -> approval.complete(() -> Review.NONE.check(draft, done)), CALL);
        Runnable approve = script.reply(approval);
        script.pass(Duration.ofMillis(20));
        Partition cut = script.cut((from, to) -> from == gateway && to != holder);
        approve.run();
        script.pass(Duration.ofMillis(50));
        script.crash(gateway);
        script.pass(Duration.ofMillis(50));
        script.heal(cut);
        script.boot(gateway);
        script.untilReady();
        List<Integer> holders = Stream.of(0, 1, 2, 3).filter(machine -> hasCommit(script, machine)).toList();
        if (!holders.equals(List.of(holder))) {
            throw new DidNotHappenError("one member has the commit, not " + holders);
        }
    }

    private static boolean hasCommit(ScriptedScenario script, int machine) {
        return script.machine(machine).disk().durable().keySet().stream().filter(RowName::isRecord)
                .map(row -> DurableRows.keyOf(row.bytes())).filter(Key::isInternal)
                .flatMap(key -> script.cluster().durable(script.machine(machine), key).stream())
                .anyMatch(record -> record.body().value().length() > 1);
    }

    /** Two members restart after the snapshot, and the key is then overwritten. */
    public static Ending restartAfterTheSnapshot(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(0, "old");
            BackupSnapshot snapshot = take(script, 0);
            for (int machine : List.of(1, 2)) {
                script.restart(machine);
                script.untilReady();
            }
            script.put(0, "new");
            script.pass(Duration.ofSeconds(1));
            if (script.reply(snapshot.get(Key.of(script.key()), CALL)) instanceof Read(var value)) {
                script.contradict("a snapshot that most members have lost returns " + Steps.text(value));
            }
        });
    }

    /** The gateway is paused in a round, until the first holds have timed out and the key was overwritten. */
    public static Ending pausedGateway(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(0, "old");
            script.pass(Duration.ofSeconds(1));
            Partition late = script.cut((from, to) -> from == 0 && to == 2);
            CompletableFuture<Optional<BackupSnapshot>> taking = script.machine(0).node().orElseThrow().snapshot(CALL);
            script.pass(Duration.ofMillis(20));
            script.freeze(0);
            script.heal(late);
            script.pass(Duration.ofMillis(300));
            script.put(1, "new");
            script.wake(0);
            String found = read(script, script.reply(taking).orElseThrow(), Key.of(script.key()));
            if (!found.equals("new")) {
                script.contradict("a snapshot counts although its node has since revealed a write");
            }
        });
    }

    /** The gateway has missed a move, and reaches only a former member and one that has missed the latest write. */
    public static Ending staleGateway(long seed) {
        SimulationOptions options = SimulationOptions.calm(seed, 4).withSpares(1, 3);
        return ScriptedScenario.run(options, script -> {
            List<Integer> initial = script.nearest().stream().filter(machine -> machine != 4).toList();
            int gateway = initial.getLast();
            script.put(0, "old");
            Partition away = script.isolate(gateway);
            script.freeze(gateway);
            script.boot(4);
            script.within(Duration.ofSeconds(12), Facts.areActive(script.nearest().subList(0, 3), 2));
            Partition behind = script.isolate(initial.get(0));
            script.put(initial.get(1), "new");
            script.isolate(initial.get(1));
            script.isolate(4);
            script.heal(behind);
            script.heal(away);
            script.wake(gateway);
            script.reply(script.machine(gateway).node().orElseThrow().snapshot(CALL))
                    .map(snapshot -> read(script, snapshot, Key.of(script.key())))
                    .ifPresent(found -> script.contradict("a snapshot of a former epoch has " + found));
        });
    }

    /** The gateway dies while the other nodes hold their writes. */
    public static Ending deadGateway(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(1, "old");
            script.pass(Duration.ofSeconds(1));
            script.cut((_, to) -> to == 0);
            var _ = script.machine(0).node().orElseThrow().snapshot(CALL);
            script.pass(Duration.ofMillis(5));
            script.crash(0);
            ScriptedScenario.Writing writing = script.beginPut(1, "new");
            script.pass(Duration.ofMillis(200));
            script.expect(writing.isAnswered().not());
            script.pass(Duration.ofMillis(45));
            if (!writing.isAcknowledged().isTrueIn(script)) {
                script.contradict("a hold lasts longer than 250 ms");
            }
        });
    }

    private static BackupSnapshot take(ScriptedScenario script, int through) {
        return script.reply(script.machine(through).node().orElseThrow().snapshot(CALL))
                .orElseThrow(() -> new DidNotHappenError("node-" + through + " takes a snapshot"));
    }

    private static String read(ScriptedScenario script, BackupSnapshot snapshot, Key key) {
        if (script.reply(snapshot.get(key, CALL)) instanceof Read(var value)) {
            return Steps.text(value);
        }
        throw new DidNotHappenError("the snapshot returns " + key.text());
    }
}
