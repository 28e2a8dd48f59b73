package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Fact;
import io.kadmos.simulation.script.ScriptedScenario;

/**
 * A scripted scenario in which the bootstrap coordinator decides on the bootstrap record, and loses its disk before any
 * other node receives the record. The coordinator bootstraps the cluster again. The first offer then reaches a member
 * that has agreed to the second bootstrap but does not know its result.
 */
public final class BootstrapCoordinatorScenario {

    private static final int MACHINES = 3;
    private static final Duration VERY_SLOW = Duration.ofSeconds(6);
    private static final RowName BEGINNING = new RowName(DurableRows.nameOfBootstrapRecord());
    private static final RowName COORDINATOR = new RowName(DurableRows.nameOfCoordinator());

    private final ScriptedScenario script;
    private final int coordinator;
    private final int prompt;
    private final int late;

    private BootstrapCoordinatorScenario(ScriptedScenario script) {
        this.script = script;
        List<Integer> bySmallestId = IntStream.range(0, MACHINES).boxed()
                .sorted(Comparator.comparing(machine -> Cluster.idOf(script.machine(machine).identity()))).toList();
        coordinator = bySmallestId.get(0);
        prompt = bySmallestId.get(1);
        late = bySmallestId.get(2);
    }

    /** An offer from the first bootstrap arrives during the second. */
    public static Ending lateOffer(long seed) {
        return ScriptedScenario.runFromBootstrap(SimulationOptions.calm(seed, MACHINES),
                script -> new BootstrapCoordinatorScenario(script).runLateOffer());
    }

    private void runLateOffer() {
        script.bootAll();
        script.within(Duration.ofSeconds(20), knowsTheBeginning(coordinator));
        script.slowNetwork(VERY_SLOW);
        script.pass(Duration.ofMillis(300));
        script.expect(knowsTheBeginning(prompt).not().and(knowsTheBeginning(late).not()));
        byte @Nullable [] firstCoordinator = row(late, COORDINATOR);
        script.loseDisk(coordinator);
        script.calm();
        script.boot(coordinator);
        script.within(Duration.ofSeconds(1), new Fact("node-" + late + " follows the initiator with its new disk",
                _ -> !Arrays.equals(firstCoordinator, row(late, COORDINATOR))));
        script.pass(Duration.ofMillis(2));
        Partition lateHearsNothing = script.cut((from, to) -> to == late);
        script.within(Duration.ofSeconds(10), knowsTheBeginning(prompt));
        script.pass(Duration.ofSeconds(40));
        onceAtMost();
        script.heal(lateHearsNothing);
        script.within(Duration.ofSeconds(20), knowsTheBeginning(late));
        onceAtMost();
    }

    private void onceAtMost() {
        byte @Nullable [] one = row(prompt, BEGINNING);
        byte @Nullable [] other = row(late, BEGINNING);
        if (one != null && other != null && !Arrays.equals(one, other)) {
            script.contradict("one cluster began twice");
        }
    }

    private Fact knowsTheBeginning(int machine) {
        return new Fact("node-" + machine + " knows how the cluster begins", _ -> row(machine, BEGINNING) != null);
    }

    private byte @Nullable [] row(int machine, RowName name) {
        return script.machine(machine).disk().durable().get(name);
    }
}
