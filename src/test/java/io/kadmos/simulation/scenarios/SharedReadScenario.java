package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.ScriptedScenario;

/** The scripted scenario of reads that share a run (protocol.md R32). */
public final class SharedReadScenario {

    private static final int READERS = 5;
    private static final Duration ONE_WAY = Duration.ofMillis(300);

    private SharedReadScenario() {}

    /**
     * All replicas have answered the runs of a gateway, and their responses are still on the way when the key is
     * written through another node. Reads that arrive afterwards must see that write, although the earlier runs end
     * with the old value.
     */
    public static Ending readsDuringEarlierRuns(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3), script -> {
            script.put(0, "old");
            script.pass(Duration.ofSeconds(1));
            script.distance(ONE_WAY);
            var _ = beginReads(script);
            script.pass(Duration.ofMillis(1));
            Partition mute = script.cut((from, _) -> from == 0); // or a retransmission would end the runs early
            script.pass(ONE_WAY.multipliedBy(11).dividedBy(10));
            script.distance(Duration.ZERO);
            script.put(1, "new");
            List<CompletableFuture<ReadOutcome>> later = beginReads(script);
            script.pass(ONE_WAY);
            script.heal(mute);
            later.forEach(read -> script.mayOnlyRespond(read, "new"));
        });
    }

    private static List<CompletableFuture<ReadOutcome>> beginReads(ScriptedScenario script) {
        return Stream.generate(() -> script.beginGet(0)).limit(READERS).toList();
    }
}
