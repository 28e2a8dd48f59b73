package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.faults.LastingFaults;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.SimulatedVolume;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/** Searches for keys that a new epoch makes unreadable on full volumes (protocol.md S1, S4). */
public final class FullVolumeScenarios {

    private static final int KEYS = 48;

    private FullVolumeScenarios() {}

    /**
     * Each member in turn may miss some puts and deletes. Another program then fills most volumes, the tombstones
     * become due, and a node may join or drain. Keys that every member has must stay readable.
     */
    public static Ending fullAndLagging(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        int members = random.nextInt(4) == 0 ? 5 : 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, members).withSpares(1, members), script -> {
            for (int i = 0; i < KEYS; i++) {
                script.put(0, "old-" + i, "v".repeat(random.nextInt(2_000)));
                script.put(0, "deleted-" + i, "value");
                script.delete(0, "deleted-" + i);
            }
            script.pass(Duration.ofSeconds(1));
            for (int member = 1; member < members; member++) {
                missWrites(script, member, random);
            }
            IntStream.range(0, members).filter(_ -> random.nextInt(8) > 0).forEach(member -> fill(script, member));
            script.pass(Duration.ofSeconds(1));
            switch (random.nextInt(4)) {
                case 0 -> script.boot(members);
                case 1 -> script.drain(members - 1);
                default -> {}
            }
            script.pass(ScriptedScenario.UNTIL_FORGOTTEN.plusSeconds(10));
            IntStream.range(0, KEYS).forEach(i -> mustRead(script, script.machine(0), Key.of("old-" + i)));
        });
    }

    /** A node joins or drains, and volumes fill meanwhile or afterwards. Then a minority stops. */
    public static Ending fullAfterAMove(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        int copies = random.nextInt(4) == 0 ? 5 : 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, copies + 1).withSpares(1, copies), script -> {
            IntStream.range(0, KEYS).forEach(i -> script.put(0, "old-" + i, "v".repeat(2_000)));
            script.pass(Duration.ofSeconds(1));
            if (random.nextBoolean()) {
                script.boot(copies + 1);
            } else {
                script.drain(copies);
            }
            script.pass(Duration.ofMillis(random.nextBoolean() ? 20_000 : random.nextInt(2_000)));
            LastingFaults faults = new LastingFaults(script.cluster(), random);
            faults.fillVolumes();
            script.pass(Duration.ofSeconds(10));
            faults.stopMinorityOf(copies);
            IntStream.range(0, KEYS).mapToObj(i -> Key.of("old-" + i)).filter(faults::mustBeReadable)
                    .forEach(key -> mustRead(script, faults.anyRunning(), key));
        });
    }

    /** Short timeouts keep retransmissions from reaching the member after the partition. */
    static void missWrites(ScriptedScenario script, int member, RandomGenerator random) {
        Partition away = script.isolate(member);
        for (int i = random.nextInt(KEYS); i >= 0; i--) {
            Effect effect = random.nextInt(4) == 0
                    ? new Effect.Delete()
                    : new Effect.Put(Scenario.body("v".repeat(random.nextInt(400))), null);
            var _ = script.machine(0).node().orElseThrow().write(Key.of("missed-" + random.nextInt(4 * KEYS)),
                    new Mutation(OpId.once(random.nextLong()), Conditions.NONE, effect),
                    Call.within(Duration.ofMillis(300)));
        }
        script.pass(Duration.ofMillis(350));
        script.heal(away);
    }

    static void fill(ScriptedScenario script, int member) {
        script.machine(member).disk().volume().leaveFree(-SimulatedVolume.RESERVE_BYTES / 4);
    }

    private static void mustRead(ScriptedScenario script, Machine through, Key key) {
        ReadOutcome outcome = script.reply(
                through.node().orElseThrow().get(key, Consistency.LINEARIZABLE, Call.within(Duration.ofSeconds(10))));
        if (!(outcome instanceof Read(var value) && value.isPresent())) {
            script.contradict("the read of " + key.text() + " ends as " + outcome);
        }
    }
}
