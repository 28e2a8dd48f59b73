package io.kadmos.simulation.scenarios;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Slot;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.PlacementInvariants;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Facts;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios about where slots are placed, and when they must stay where they are. */
public final class PlacementScenarios {

    private static final int COPIES = 3;
    private static final int KEYS = 40;
    private static final Duration STEP = Duration.ofMillis(500);
    private static final Duration TO_SETTLE = Duration.ofSeconds(60);
    private static final Duration REPLACE_AFTER = SimulatedNodes.SLOTS.replaceAfter();

    private PlacementScenarios() {}

    /** Six machines in three zones become nine. No step crowds a zone, and then any zone may be cut off. */
    public static Ending growsInThreeZones(long seed) {
        return ScriptedScenario.run(balanced(seed, 6).withSpares(3, COPIES).withSlotBits(7), script -> {
            keys().forEach(key -> script.put(0, key, "hello"));
            settleWithoutCrowding(script);
            script.boot(6, 7, 8);
            settleWithoutCrowding(script);
            for (int zone = 0; zone < COPIES; zone++) {
                int lost = zone;
                Partition without = script.cut((from, to) -> from % COPIES == lost != (to % COPIES == lost));
                keys().forEach(key -> script.put((lost + 1) % COPIES, key, "without zone " + lost));
                script.heal(without);
                script.pass(Duration.ofSeconds(5));
            }
        });
    }

    /** One machine of each zone drains at the same time. No epoch on the way has two copies in one zone. */
    static Ending shrinksInThreeZones(long seed) {
        return ScriptedScenario.run(balanced(seed, 6).withSlotBits(7), script -> {
            settleWithoutCrowding(script);
            List.of(3, 4, 5).forEach(script::drain);
            keepZonesApart(script, Duration.ofSeconds(30));
            script.expect(Facts.hasLeft(3).and(Facts.hasLeft(4)).and(Facts.hasLeft(5)));
        });
    }

    /** A machine without a zone joins three zones. Nothing moves until it restarts with its zone. */
    static Ending joinsWithoutZone(long seed) {
        return ScriptedScenario.run(balanced(seed, 6).withSpares(1, COPIES).withSlotBits(6), script -> {
            settleWithoutCrowding(script);
            List<Integer> before = epochs(script);
            script.cluster().nodes().useTopology(script.machine(6), new Topology(Topology.Rule.BALANCED, 0));
            script.boot(6);
            script.pass(Duration.ofSeconds(20));
            mustHaveEpochs(script, before, "a node without a zone");
            script.cluster().nodes().useTopology(script.machine(6), Topology.THREE_ZONES);
            script.restart(6);
            settleWithoutCrowding(script);
        });
    }

    private static void keepZonesApart(ScriptedScenario script, Duration duration) {
        Duration step = Duration.ofMillis(100);
        for (long left = duration.dividedBy(step); left > 0; left--) {
            script.pass(step);
            configurations(script).stream().map(List::getFirst)
                    .filter(latest -> script.cluster().placement().mostInOneZone(latest.members()) > 1).findFirst()
                    .ifPresent(latest -> script.contradict("a slot has two copies in one zone: " + latest));
        }
    }

    private static void settleWithoutCrowding(ScriptedScenario script) {
        PlacementInvariants placement = script.cluster().placement();
        for (long left = TO_SETTLE.dividedBy(STEP); left > 0 && !script.cluster().isSettled(); left--) {
            script.pass(STEP);
            for (List<Configuration> known : configurations(script)) {
                if (known.size() > 1 && placement.mostInOneZone(known.get(0).members()) > placement
                        .mostInOneZone(known.get(1).members())) {
                    script.contradict("an optional move crowds a zone: " + known);
                }
            }
        }
        script.expect(Facts.isSettled());
        placement.checkAtRest();
    }

    /** Every machine restarts in turn, and then all restart while one is down, whose zone they have forgotten. */
    public static Ending restartsMoveNothing(long seed) {
        return ScriptedScenario.run(balanced(seed, 6).withSlotBits(6).with(new Topology(Topology.Rule.BALANCED, 4)),
                script -> {
                    script.within(TO_SETTLE, Facts.isSettled());
                    List<Integer> before = epochs(script);
                    for (int machine = 0; machine < 6; machine++) {
                        script.crash(machine);
                        script.pass(Duration.ofSeconds(10));
                        script.boot(machine);
                        script.untilReady();
                    }
                    script.crash(0, 1, 2, 3, 4, 5);
                    script.boot(0, 1, 2, 3, 4);
                    script.pass(Duration.ofSeconds(10));
                    script.boot(5);
                    script.pass(Duration.ofSeconds(10));
                    mustHaveEpochs(script, before, "a restart");
                });
    }

    /** One machine of an upgraded cluster still places by distance. The slots move only once it opts in, too. */
    public static Ending lastNodeOptsIn(long seed) {
        return ScriptedScenario.run(balanced(seed, 6).with(new Topology(Topology.Rule.FIRST_DECLINES, 3)), script -> {
            List<Integer> before = epochs(script);
            script.pass(Duration.ofSeconds(20));
            mustHaveEpochs(script, before, "a setting that one node lacks");
            script.cluster().nodes().useTopology(script.machine(0), Topology.THREE_ZONES);
            script.restart(0);
            settleWithoutCrowding(script);
        });
    }

    /** One link is cut for longer than {@code replace-after}. Both ends are alive, so neither is replaced. */
    public static Ending oneBrokenLink(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 5), script -> {
            List<Integer> members = script.nearest().subList(0, 2);
            script.pass(Duration.ofSeconds(2));
            List<Integer> before = epochs(script);
            script.cut((from, to) -> members.contains(from) && members.contains(to));
            script.pass(REPLACE_AFTER.multipliedBy(3));
            mustHaveEpochs(script, before, "one broken link");
        });
    }

    /** Two members of a slot cannot reach the third and replace it. Its replacement, which can, must not undo that. */
    public static Ending memberCutFromItsSlot(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 5), script -> {
            List<Integer> members = script.nearest().subList(0, COPIES);
            script.pass(Duration.ofSeconds(2));
            script.cut((from, to) -> from == members.getFirst() && members.contains(to));
            script.within(TO_SETTLE, Facts.hasBegun(2));
            script.cluster().placement().awaitRest();
        });
    }

    /** A machine with a full disk joins, and another machine drains. The full one gets slots only when it has space. */
    public static Ending fullDiskJoins(long seed) {
        return ScriptedScenario.run(balanced(seed, 3).withSpares(1, COPIES), script -> {
            List<Integer> before = epochs(script);
            script.machine(3).disk().full(true);
            script.boot(3);
            script.pass(Duration.ofSeconds(10));
            script.drain(0);
            script.pass(Duration.ofSeconds(10));
            mustHaveEpochs(script, before, "a node above its watermark");
            script.machine(3).disk().full(false);
            script.within(TO_SETTLE, Facts.hasLeft(0));
        });
    }

    /** Epoch 1 is never stored, so every version must look for its rows on the same machines: the nearest ones. */
    public static Ending firstEpochIsNearest(long seed) {
        SimulationOptions options = SimulationOptions.calm(seed, 9);
        return ScriptedScenario.run(options, script -> {
            for (String key : keys()) {
                script.put(0, key, "hello");
                script.pass(STEP);
                Comparator<Id> nearestFirst = options.slots().point(options.slots().slotOf(Key.of(key).id()))
                        .nearestFirst();
                if (script.cluster().present().stream()
                        .sorted(Comparator.comparing(machine -> machine.member().node(), nearestFirst)).limit(COPIES)
                        .anyMatch(machine -> script.cluster().durable(machine, Key.of(key)).isEmpty())) {
                    script.contradict(key + " is not where an earlier version has stored it");
                }
            }
        });
    }

    private static SimulationOptions balanced(long seed, int machines) {
        return SimulationOptions.calm(seed, machines).with(Topology.THREE_ZONES);
    }

    private static List<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> "key-" + i).toList();
    }

    private static void mustHaveEpochs(ScriptedScenario script, List<Integer> expected, String cause) {
        if (!epochs(script).equals(expected)) {
            script.contradict(cause + " has moved slots: the epochs were " + expected + " and are " + epochs(script));
        }
    }

    private static List<Integer> epochs(ScriptedScenario script) {
        return configurations(script).stream().map(known -> known.getFirst().epoch()).toList();
    }

    private static List<List<Configuration>> configurations(ScriptedScenario script) {
        return IntStream.range(0, script.cluster().bootstrapRecord().slots().count()).mapToObj(Slot::new)
                .map(script.cluster()::configurations).toList();
    }
}
