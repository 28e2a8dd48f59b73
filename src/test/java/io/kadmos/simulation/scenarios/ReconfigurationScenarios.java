package io.kadmos.simulation.scenarios;

import static io.kadmos.simulation.script.Facts.areActive;
import static io.kadmos.simulation.script.Facts.hasAccepted;
import static io.kadmos.simulation.script.Facts.hasBegun;
import static io.kadmos.simulation.script.Facts.hasLeft;
import static io.kadmos.simulation.script.Facts.hasWritten;
import static io.kadmos.simulation.script.Facts.holds;
import static io.kadmos.simulation.script.Facts.isActive;

import java.time.Duration;
import java.util.List;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.ScriptedScenario;

/** Scripted scenarios in which slots are reconfigured while machines are partitioned, crash or miss the decision. */
public final class ReconfigurationScenarios {

    private static final int COPIES = 3;
    /** Slow enough that a crash loses many unsynced writes, and fast enough that a reconfiguration completes. */
    private static final Duration SLOW_SYNC = Duration.ofMillis(500);
    /**
     * The time from the start of a joining replica until just before the members propose it. They propose a
     * reconfiguration only after it has been needed for a while.
     */
    private static final Duration JUST_BEFORE_A_CHANGE = Duration.ofMillis(1_600);

    private ReconfigurationScenarios() {}

    /** The members that accepted a joining replica crash before their decree is durable, and lose the decree. */
    public static Ending decreeLost(long seed) {
        int newcomer = 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, COPIES), story -> {
            List<Integer> present = story.nearest().stream().filter(machine -> machine != newcomer).toList();
            int other = present.get(0);
            int staying = present.get(1);
            int leaver = present.get(2);
            story.put(0, "old");
            story.slowDisk(leaver, SLOW_SYNC);
            story.slowDisk(other, SLOW_SYNC);
            story.boot(newcomer);
            story.within(Duration.ofSeconds(30), areActive(List.of(newcomer, staying), 2));
            story.put(staying, "new");
            story.crash(leaver, other);
            List<Integer> forgetful = List.of(leaver, other);
            story.cut((from, to) -> forgetful.contains(from) != forgetful.contains(to));
            story.goodDisk(leaver);
            story.goodDisk(other);
            story.bootAll();
            story.pass(Duration.ofSeconds(8));
            story.mayOnlyRead(leaver, "new");
        });
    }

    /**
     * Two members cannot reach each other and see different joining replicas. The third member drains, has only just
     * heard from them after a long absence, and accepts the proposals of both.
     */
    public static Ending twoWills(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(2, COPIES), story -> {
            Partition alone = story.isolate(1);
            story.pass(SimulatedNodes.SLOTS.replaceAfter().plusSeconds(10));
            story.heal(alone);
            story.cut((from, to) -> !isPair(from, to, 0, 1) && !isPair(from, to, 1, 2) && !isPair(from, to, 0, 3)
                    && !isPair(from, to, 2, 4));
            story.restart(0);
            story.restart(2);
            story.boot(3, 4);
            story.drain(1);
            story.slowNetwork(Duration.ofMillis(50));
            story.within(Duration.ofSeconds(30), hasAccepted(1));
            int proposer = hasAccepted(1, 3).isTrueIn(story) ? 0 : 2;
            story.cut((from, to) -> isPair(from, to, proposer, 1));
            story.pass(Duration.ofSeconds(5));
            story.read(1);
        });
    }

    /**
     * Two of three members cannot finish the state transfer for a while, and the third has a reason for another
     * reconfiguration.
     */
    public static Ending changeBeforeTheTakeover(long seed) {
        int newcomer = 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(2, COPIES), List.of(newcomer, 2),
                story -> {
                    int late = story.nearest().stream().filter(machine -> machine < newcomer).findFirst().orElseThrow();
                    RowName row = new RowName(DurableRows.nameOf(story.slot(), Key.of(story.key())));
                    story.put(0, "hello");
                    story.machine(late).disk().wear(row);
                    story.boot(newcomer);
                    story.within(Duration.ofSeconds(20), hasWritten(newcomer));
                    story.machine(newcomer).disk().wear(row);
                    story.within(Duration.ofSeconds(5), hasBegun(2));
                    story.boot(4);
                    story.drain(late);
                    story.pass(Duration.ofSeconds(10));
                    story.cluster().machines().forEach(machine -> machine.disk().wear(null));
                    story.pass(Duration.ofSeconds(20));
                    story.mustRead(newcomer, "hello");
                });
    }

    private static boolean isPair(int from, int to, int a, int b) {
        return (from == a && to == b) || (from == b && to == a);
    }

    /**
     * A joining replica pre-copies a key, is partitioned, and returns after the key was deleted and its tombstone was
     * purged.
     */
    public static Ending warmUpKept(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 1).withSpares(2, 1), List.of(2, 1, 0), story -> {
            story.put(0, "hello");
            story.boot(2);
            story.within(Duration.ofSeconds(20), holds(2));
            Partition alone = story.isolate(2);
            story.delete(0);
            story.restart(0);
            story.boot(1);
            story.within(Duration.ofSeconds(20), isActive(1, 2));
            story.pass(ScriptedScenario.UNTIL_FORGOTTEN);
            story.heal(alone);
            story.within(Duration.ofSeconds(30), isActive(2, 3));
            story.mayOnlyRead(2, "nothing");
        });
    }

    /** A member misses a delete in the current epoch, just before the tombstones of the previous epoch are purged. */
    public static Ending presentForgotten(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, COPIES), story -> {
            List<Integer> members = story.nearest().subList(0, COPIES);
            int gateway = members.get(0);
            int missing = members.get(2);
            story.boot(3);
            story.within(Duration.ofSeconds(30), areActive(members, 2));
            story.put(gateway, "hello");
            story.pass(SimulatedNodes.SLOTS.forgetAfter().minusSeconds(5));
            Partition without = story.isolate(missing);
            story.delete(gateway);
            story.pass(Duration.ofSeconds(7));
            story.heal(without);
            story.isolate(members.get(1));
            story.mayOnlyRead(missing, "nothing");
        });
    }

    /**
     * One member is lost just before a joining replica replaces another member, and then the joining replica is lost
     * too. The two original members that remain must be sufficient.
     */
    public static Ending goneBeforeAChange(long seed) {
        int newcomer = 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, COPIES), story -> {
            List<Integer> present = story.nearest().stream().filter(machine -> machine != newcomer).toList();
            int gone = present.get(0);
            int gateway = present.get(1);
            story.put(gateway, "hello");
            story.boot(newcomer);
            story.pass(JUST_BEFORE_A_CHANGE);
            story.expect(hasBegun(1));
            story.crash(gone);
            story.pass(Duration.ofSeconds(5));
            story.crash(newcomer);
            story.pass(Duration.ofSeconds(1));
            story.mustRead(gateway, "hello");
        });
    }

    /**
     * The disk of a joining replica is lost between the decision and the state transfer. One of the slot's two members
     * remains, and the former member still has every row: they must find another member without an operator.
     */
    public static Ending newcomerLost(long seed) {
        int newcomer = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(1, 2), List.of(newcomer, 0, 1),
                story -> {
                    story.put(0, "hello");
                    story.boot(newcomer);
                    story.within(Duration.ofSeconds(30), hasBegun(2));
                    story.loseDisk(newcomer);
                    story.passUntil(areActive(List.of(0, 1), 3), Duration.ofSeconds(40));
                    story.mustRead(0, "hello");
                    story.mustRead(1, "hello");
                });
    }

    /**
     * All members are paused while they decide on a joining replica, which leaves permanently in the meantime. They
     * resume and choose a member that is gone.
     */
    public static Ending newcomerGone(long seed) {
        int newcomer = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(1, 2), List.of(newcomer, 0, 1),
                story -> {
                    story.put(0, "hello");
                    story.boot(newcomer);
                    story.slowDisk(0, SLOW_SYNC);
                    story.within(Duration.ofSeconds(30), hasAccepted(1));
                    story.expect(hasBegun(1));
                    story.freeze(0);
                    story.freeze(1);
                    story.crash(newcomer);
                    story.pass(Duration.ofSeconds(65));
                    story.goodDisk(0);
                    story.wake(0);
                    story.wake(1);
                    story.passUntil(areActive(List.of(0, 1), 3), Duration.ofSeconds(40));
                    story.mustRead(0, "hello");
                    story.mustRead(1, "hello");
                });
    }

    /**
     * The only member of a slot decides on a joining replica and crashes before it notifies any node. The joining
     * replica, which forgot its pre-copy in a restart, is asked to leave. If it leaves, no node can ever verify the
     * other disk again.
     */
    public static Ending newcomerUntold(long seed) {
        int newcomer = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(1, 2), story -> {
            story.put(0, "hello");
            story.drain(1);
            story.within(Duration.ofSeconds(30), hasLeft(1));
            story.slowDisk(0, SLOW_SYNC);
            story.boot(newcomer);
            story.within(Duration.ofSeconds(30), hasAccepted(0, newcomer));
            story.crash(0);
            story.goodDisk(0);
            story.restart(newcomer);
            story.pass(Duration.ofSeconds(1));
            story.drain(newcomer);
            story.pass(Duration.ofSeconds(70));
            story.boot(0);
            story.pass(Duration.ofSeconds(30));
            story.restart(0);
            story.pass(Duration.ofSeconds(5));
            story.mustRead(0, "hello");
            story.expect(hasLeft(newcomer));
        });
    }

    /** Of two members that are partitioned from each other, only one may proceed with the joining replica it sees. */
    public static Ending twoHalves(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(2, 2), story -> {
            int senior = story.nearest().stream().filter(machine -> machine < 2).findFirst().orElseThrow();
            int other = 1 - senior;
            story.put(0, "old");
            story.cut((from, to) -> from % 2 != to % 2);
            story.boot(2, 3);
            story.pass(SimulatedNodes.SLOTS.replaceAfter().multipliedBy(3));
            story.put(senior, "new");
            story.mayOnlyRead(other, "new");
            story.mayOnlyRead(other + 2, "new");
        });
    }
}
