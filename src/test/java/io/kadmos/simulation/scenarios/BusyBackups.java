package io.kadmos.simulation.scenarios;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.clients.SnapshotReader;
import io.kadmos.simulation.script.DidNotHappenError;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/**
 * Backups beside clients that never pause, on five nodes that lose datagrams (protocol.md §14). Each client counts: it
 * writes its number to two keys in a transaction, and then to a third key.
 */
public final class BusyBackups {

    private static final int CLIENTS = 5;
    private static final int BACKUPS = 25;
    private static final Call CALL = Call.within(Duration.ofSeconds(30));
    private static final List<Slot> SLOTS = IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new)
            .toList();

    private final ScriptedScenario script;
    private final int[] acknowledged = new int[CLIENTS];

    private BusyBackups(ScriptedScenario script) {
        this.script = script;
    }

    /** Takes the backups, and checks each of them. */
    public static Ending run(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, CLIENTS), script -> new BusyBackups(script).backUp());
    }

    private void backUp() {
        script.loseDatagrams(0.03);
        IntStream.range(0, CLIENTS).forEach(client -> count(client, 1));
        for (int i = 0; i < BACKUPS; i++) {
            script.pass(Duration.ofMillis(30));
            int[] before = acknowledged.clone();
            BackupSnapshot snapshot = script.reply(node(i % CLIENTS).snapshot(CALL))
                    .orElseThrow(() -> new DidNotHappenError("a snapshot is taken"));
            script.pass(Duration.ofMillis(30));
            Map<Key, Body> backup = script.reply(new SnapshotReader(snapshot, "", CALL).read(SLOTS))
                    .orElseThrow(() -> new DidNotHappenError("a snapshot is read"));
            snapshot.close();
            IntStream.range(0, CLIENTS).forEach(client -> check(client, before[client], backup));
        }
        if (IntStream.of(acknowledged).anyMatch(count -> count < BACKUPS / 2)) {
            throw new DidNotHappenError("every client keeps writing: " + Arrays.toString(acknowledged));
        }
    }

    private void check(int client, int acknowledgedBefore, Map<Key, Body> backup) {
        int[] found = IntStream.range(0, 3).map(i -> Optional.ofNullable(backup.get(key(client, i)))
                .map(body -> Integer.parseInt(new String(body.value().array(), StandardCharsets.UTF_8))).orElse(0))
                .toArray();
        if (found[0] != found[1] || found[2] > found[0] || found[2] < Math.max(found[0] - 1, acknowledgedBefore)) {
            script.contradict("a backup has " + Arrays.toString(found) + " after " + acknowledgedBefore);
        }
    }

    /** A request that fails is repeated, which cannot change the order of the numbers. */
    private void count(int client, int number) {
        String text = Integer.toString(number);
        var _ = node(client).transact(
                Steps.when(List.of(), Steps.put(key(client, 0), text), Steps.put(key(client, 1), text)), Review.NONE,
                CALL).thenAccept(outcome -> {
                    if (Steps.isApplied(outcome)) {
                        confirm(client, number);
                    } else {
                        count(client, number);
                    }
                });
    }

    private void confirm(int client, int number) {
        Mutation put = new Mutation(new OpId(0, number), Conditions.NONE,
                new Mutation.Effect.Put(Scenario.body(Integer.toString(number)), null));
        var _ = node(client).write(key(client, 2), put, CALL).thenAccept(outcome -> {
            if (outcome instanceof Written) {
                acknowledged[client] = number;
                count(client, number + 1);
            } else {
                confirm(client, number);
            }
        });
    }

    private Node node(int machine) {
        return script.machine(machine).node().orElseThrow();
    }

    private static Key key(int client, int index) {
        return Key.of(client + "/" + index);
    }
}
