package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.areActive;
import static io.kadmos.simulation.script.Facts.hasBegun;
import static io.kadmos.simulation.script.Facts.onlyHold;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.kadmos.dht.register.Conditions;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;
import io.kadmos.simulation.script.ScriptedScenario;

/**
 * A scripted scenario in which only one of five replicas accepts a write. A new epoch then begins with the same
 * members, during a partition in which two majorities that share one replica run their state transfers separately. One
 * majority ends up with the straggler, and the other never sees it.
 */
public final class StragglerScenario {

    private static final int COPIES = 5;
    private static final Duration SLOW_DATAGRAMS = Duration.ofMillis(20);

    private final ScriptedScenario script;
    /** The majority that ends up with the straggler, excluding the bridge. */
    private final List<Integer> with;
    /** The majority without the straggler, excluding the bridge. */
    private final List<Integer> without;
    /** The replica that belongs to both majorities. */
    private final int bridge;

    private StragglerScenario(ScriptedScenario script) {
        this.script = script;
        with = script.nearest().subList(0, 2);
        bridge = script.nearest().get(2);
        without = script.nearest().subList(3, COPIES);
    }

    private static Ending report(long seed, Consumer<StragglerScenario> tale) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, COPIES).withSpares(0, COPIES),
                script -> tale.accept(new StragglerScenario(script)));
    }

    /** The straggler is read through a replica that has it, and must then be visible through the others too. */
    public static Ending readWhereItIs(long seed) {
        return report(seed, it -> {
            it.takesOver(Stream.concat(it.with.stream(), Stream.of(it.bridge)).toList());
            it.script.find(it.with.getFirst(), "straggler");
            it.script.mayOnlyRead(it.without.getFirst(), "straggler");
        });
    }

    /** A majority of the new epoch reports the key absent, so it must be absent through the other replicas too. */
    public static Ending deniedWhereItIsNot(long seed) {
        return report(seed, it -> {
            it.takesOver(it.with);
            it.script.find(it.without.getFirst(), "nothing");
            it.script.mayOnlyRead(it.with.getFirst(), "nothing");
        });
    }

    /** Advances to the second epoch, in which these replicas hold the straggler. */
    private void takesOver(List<Integer> holders) {
        makeTwoTombstones();
        script.pass(SimulatedNodes.SLOTS.forgetAfter().minusSeconds(10));
        int writer = with.getFirst();
        script.slowNetwork(SLOW_DATAGRAMS);
        ScriptedScenario.Writing writing = script.beginPut(writer, "straggler", Conditions.NONE, Scenario.TIMEOUT);
        script.pass(Duration.ofMillis(4));
        script.cut((from, to) -> from == writer);
        script.reply(writing.outcome());
        script.expect(onlyHold(List.of(writer)));
        script.calm();
        script.within(Duration.ofMinutes(2), hasBegun(2));
        script.cut((from, to) -> isAcross(from, to) || isAcross(to, from));
        script.within(Duration.ofSeconds(3), areActive(script.nearest(), 2));
        script.expect(onlyHold(holders));
    }

    private boolean isAcross(int from, int to) {
        return with.contains(from) && without.contains(to);
    }

    /** Tombstones cause the slot to begin a new epoch after a while. */
    private void makeTwoTombstones() {
        script.otherKeys(2).forEach(other -> {
            script.put(bridge, other, "x");
            script.delete(bridge, other);
        });
    }
}
