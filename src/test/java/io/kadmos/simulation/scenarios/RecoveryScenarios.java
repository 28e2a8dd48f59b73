package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which most disks of a slot are lost, and an operator recovers the slot from the survivors. */
public final class RecoveryScenarios {

    private static final int MACHINES = 6;
    private static final Duration BOUND = Duration.ofMinutes(1);

    private RecoveryScenarios() {}

    /** Only one of the members that accepted a write survives; most survivors never received the write. */
    public static Ending keptByOneSurvivor(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, MACHINES).withSpares(0, MACHINES), story -> {
            int holder = 3;
            story.put(0, "old");
            story.pass(Duration.ofSeconds(2));
            story.cut((from, to) -> from > holder != to > holder);
            story.put(holder, "new");
            story.crash(0, 1, 2, holder, 4, 5);
            Set<Member> lost = Stream.of(0, 1, 2).map(story::machine).map(Machine::member).collect(Collectors.toSet());
            Stream.of(0, 1, 2).map(story::machine).forEach(Machine::depart);
            story.calm();
            story.boot(holder, 4, 5);
            story.pass(Duration.ofSeconds(15)); // until they suspect the others
            recover(story, holder, lost);
            story.within(BOUND, Facts.isSettled());
            story.isolate(holder);
            story.mustRead(4, "new");
        });
    }

    private static void recover(ScriptedScenario story, int through, Set<Member> lost) {
        CompletableFuture<RecoveryOutcome> recovery = story.machine(through).node().orElseThrow()
                .recover(new RecoveryOrder(lost, Intent.ACT));
        story.within(BOUND, new Fact("the slots have begun anew",
                _ -> recovery.getNow(null) instanceof RecoveryOutcome.Report));
    }
}
