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

    private final ScriptedScenario story;
    /** The majority that ends up with the straggler, excluding the bridge. */
    private final List<Integer> with;
    /** The majority without the straggler, excluding the bridge. */
    private final List<Integer> without;
    /** The replica that belongs to both majorities. */
    private final int bridge;

    private StragglerScenario(ScriptedScenario story) {
        this.story = story;
        with = story.nearest().subList(0, 2);
        bridge = story.nearest().get(2);
        without = story.nearest().subList(3, COPIES);
    }

    private static Ending tell(long seed, Consumer<StragglerScenario> tale) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, COPIES).withSpares(0, COPIES),
                story -> tale.accept(new StragglerScenario(story)));
    }

    /** The straggler is read through a replica that has it, and must then be visible through the others too. */
    public static Ending readWhereItIs(long seed) {
        return tell(seed, it -> {
            it.takesOver(Stream.concat(it.with.stream(), Stream.of(it.bridge)).toList());
            it.story.find(it.with.getFirst(), "straggler");
            it.story.mayOnlyRead(it.without.getFirst(), "straggler");
        });
    }

    /** A majority of the new epoch reports the key absent, so it must be absent through the other replicas too. */
    public static Ending deniedWhereItIsNot(long seed) {
        return tell(seed, it -> {
            it.takesOver(it.with);
            it.story.find(it.without.getFirst(), "nothing");
            it.story.mayOnlyRead(it.with.getFirst(), "nothing");
        });
    }

    /** Advances to the second epoch, in which these replicas hold the straggler. */
    private void takesOver(List<Integer> holders) {
        makeTwoTombstones();
        story.pass(SimulatedNodes.SLOTS.forgetAfter().minusSeconds(10));
        int writer = with.getFirst();
        story.slowNetwork(SLOW_DATAGRAMS);
        ScriptedScenario.Writing writing = story.beginPut(writer, "straggler", Conditions.NONE, Scenario.TIMEOUT);
        story.pass(Duration.ofMillis(4));
        story.cut((from, to) -> from == writer);
        story.reply(writing.outcome());
        story.expect(onlyHold(List.of(writer)));
        story.calm();
        story.within(Duration.ofMinutes(2), hasBegun(2));
        story.cut((from, to) -> isAcross(from, to) || isAcross(to, from));
        story.within(Duration.ofSeconds(3), areActive(story.nearest(), 2));
        story.expect(onlyHold(holders));
    }

    private boolean isAcross(int from, int to) {
        return with.contains(from) && without.contains(to);
    }

    /** Tombstones cause the slot to begin a new epoch after a while. */
    private void makeTwoTombstones() {
        story.otherKeys(2).forEach(other -> {
            story.put(bridge, other, "x");
            story.delete(bridge, other);
        });
    }
}
