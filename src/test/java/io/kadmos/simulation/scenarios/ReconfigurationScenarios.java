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
import io.kadmos.dht.register.Conditions;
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
        int joiner = 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, COPIES), script -> {
            List<Integer> present = script.nearest().stream().filter(machine -> machine != joiner).toList();
            int other = present.get(0);
            int staying = present.get(1);
            int departing = present.get(2);
            script.put(0, "old");
            script.slowDisk(departing, SLOW_SYNC);
            script.slowDisk(other, SLOW_SYNC);
            script.boot(joiner);
            script.within(Duration.ofSeconds(30), areActive(List.of(joiner, staying), 2));
            script.put(staying, "new");
            script.crash(departing, other);
            List<Integer> forgetful = List.of(departing, other);
            script.cut((from, to) -> forgetful.contains(from) != forgetful.contains(to));
            script.goodDisk(departing);
            script.goodDisk(other);
            script.bootAll();
            script.pass(Duration.ofSeconds(8));
            script.mayOnlyRead(departing, "new");
        });
    }

    /**
     * Two members cannot reach each other and see different joining replicas. The third member drains, has only just
     * heard from them after a long absence, and accepts the proposals of both.
     */
    public static Ending twoWills(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(2, COPIES), script -> {
            Partition alone = script.isolate(1);
            script.pass(SimulatedNodes.SLOTS.replaceAfter().plusSeconds(10));
            script.heal(alone);
            script.cut((from, to) -> !isPair(from, to, 0, 1) && !isPair(from, to, 1, 2) && !isPair(from, to, 0, 3)
                    && !isPair(from, to, 2, 4));
            script.restart(0);
            script.restart(2);
            script.boot(3, 4);
            script.drain(1);
            script.slowNetwork(Duration.ofMillis(50));
            script.within(Duration.ofSeconds(30), hasAccepted(1));
            int proposer = hasAccepted(1, 3).isTrueIn(script) ? 0 : 2;
            script.cut((from, to) -> isPair(from, to, proposer, 1));
            script.pass(Duration.ofSeconds(5));
            script.read(1);
        });
    }

    /**
     * Two of three members cannot finish the state transfer for a while, and the third has a reason for another
     * reconfiguration.
     */
    public static Ending changeBeforeTheStateTransfer(long seed) {
        int joiner = 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(2, COPIES), List.of(joiner, 2),
                script -> {
                    int late = script.nearest().stream().filter(machine -> machine < joiner).findFirst().orElseThrow();
                    RowName row = new RowName(DurableRows.nameOf(script.slot(), Key.of(script.key())));
                    script.put(0, "hello");
                    script.machine(late).disk().wear(row);
                    script.slowDisk(joiner, Duration.ofMillis(200));
                    script.boot(joiner);
                    script.within(Duration.ofSeconds(20), hasWritten(joiner));
                    script.machine(joiner).disk().wear(row);
                    missWrite(script, late);
                    script.goodDisk(joiner);
                    script.within(Duration.ofSeconds(5), hasBegun(2));
                    script.boot(4);
                    script.drain(late);
                    script.pass(Duration.ofSeconds(10));
                    script.cluster().machines().forEach(machine -> machine.disk().wear(null));
                    script.pass(Duration.ofSeconds(20));
                    script.mustRead(joiner, "hello");
                });
    }

    /** A replica that equals its sources would finish a state transfer without reading its own rows. */
    private static void missWrite(ScriptedScenario script, int member) {
        Duration timeout = Duration.ofMillis(50);
        int through = (member + 1) % COPIES;
        Partition link = script.cut((from, to) -> isPair(from, to, through, member));
        ScriptedScenario.Writing writing = script.beginPut(through, "hello", Conditions.NONE, timeout);
        script.pass(timeout);
        script.expect(writing.isAcknowledged());
        script.heal(link);
    }

    private static boolean isPair(int from, int to, int a, int b) {
        return (from == a && to == b) || (from == b && to == a);
    }

    /**
     * A joining replica pre-copies a key, is partitioned, and returns after the key was deleted and its tombstone was
     * purged.
     */
    public static Ending preCopyKept(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 1).withSpares(2, 1), List.of(2, 1, 0), script -> {
            script.put(0, "hello");
            script.boot(2);
            script.within(Duration.ofSeconds(20), holds(2));
            Partition alone = script.isolate(2);
            script.delete(0);
            script.restart(0);
            script.boot(1);
            script.within(Duration.ofSeconds(20), isActive(1, 2));
            script.pass(ScriptedScenario.UNTIL_FORGOTTEN);
            script.heal(alone);
            script.within(Duration.ofSeconds(30), isActive(2, 3));
            script.mayOnlyRead(2, "nothing");
        });
    }

    /** A member misses a delete in the current epoch, just before the tombstones of the previous epoch are purged. */
    public static Ending presentForgotten(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, COPIES), script -> {
            List<Integer> members = script.nearest().subList(0, COPIES);
            int gateway = members.get(0);
            int missing = members.get(2);
            script.boot(3);
            script.within(Duration.ofSeconds(30), areActive(members, 2));
            script.put(gateway, "hello");
            script.pass(SimulatedNodes.SLOTS.forgetAfter().minusSeconds(5));
            Partition without = script.isolate(missing);
            script.delete(gateway);
            script.pass(Duration.ofSeconds(7));
            script.heal(without);
            script.isolate(members.get(1));
            script.mayOnlyRead(missing, "nothing");
        });
    }

    /**
     * One member is lost just before a joining replica replaces another member, and then the joining replica is lost
     * too. The two original members that remain must be sufficient.
     */
    public static Ending goneBeforeAChange(long seed) {
        int joiner = 3;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 3).withSpares(1, COPIES), script -> {
            List<Integer> present = script.nearest().stream().filter(machine -> machine != joiner).toList();
            int gone = present.get(0);
            int gateway = present.get(1);
            script.put(gateway, "hello");
            script.boot(joiner);
            script.pass(JUST_BEFORE_A_CHANGE);
            script.expect(hasBegun(1));
            script.crash(gone);
            script.pass(Duration.ofSeconds(5));
            script.crash(joiner);
            script.pass(Duration.ofSeconds(1));
            script.mustRead(gateway, "hello");
        });
    }

    /**
     * The disk of a joining replica is lost between the decision and the state transfer. One of the slot's two members
     * remains, and the former member still has every row: they must find another member without an operator.
     */
    public static Ending joinerLost(long seed) {
        int joiner = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(1, 2), List.of(joiner, 0, 1),
                script -> {
                    script.put(0, "hello");
                    script.boot(joiner);
                    script.within(Duration.ofSeconds(30), hasBegun(2));
                    script.loseDisk(joiner);
                    script.passUntil(areActive(List.of(0, 1), 3), Duration.ofSeconds(40));
                    script.mustRead(0, "hello");
                    script.mustRead(1, "hello");
                });
    }

    /**
     * All members are paused while they decide on a joining replica, which leaves permanently in the meantime. They
     * resume and choose a member that is gone.
     */
    public static Ending joinerGone(long seed) {
        int joiner = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(1, 2), List.of(joiner, 0, 1),
                script -> {
                    script.put(0, "hello");
                    script.boot(joiner);
                    script.slowDisk(0, SLOW_SYNC);
                    script.within(Duration.ofSeconds(30), hasAccepted(1));
                    script.expect(hasBegun(1));
                    script.freeze(0);
                    script.freeze(1);
                    script.crash(joiner);
                    script.pass(Duration.ofSeconds(65));
                    script.goodDisk(0);
                    script.wake(0);
                    script.wake(1);
                    script.passUntil(areActive(List.of(0, 1), 3), Duration.ofSeconds(40));
                    script.mustRead(0, "hello");
                    script.mustRead(1, "hello");
                });
    }

    /**
     * The only member of a slot decides on a joining replica and crashes before it notifies any node. The joining
     * replica, which forgot its pre-copy in a restart, is asked to leave. If it leaves, no node can ever verify the
     * other disk again.
     */
    public static Ending joinerUnreported(long seed) {
        int joiner = 2;
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(1, 2), script -> {
            script.put(0, "hello");
            script.drain(1);
            script.within(Duration.ofSeconds(30), hasLeft(1));
            script.slowDisk(0, SLOW_SYNC);
            script.boot(joiner);
            script.within(Duration.ofSeconds(30), hasAccepted(0, joiner));
            script.crash(0);
            script.goodDisk(0);
            script.restart(joiner);
            script.pass(Duration.ofSeconds(1));
            script.drain(joiner);
            script.pass(Duration.ofSeconds(70));
            script.boot(0);
            script.pass(Duration.ofSeconds(30));
            script.restart(0);
            script.pass(Duration.ofSeconds(5));
            script.mustRead(0, "hello");
            script.expect(hasLeft(joiner));
        });
    }

    /** Of two members that are partitioned from each other, only one may proceed with the joining replica it sees. */
    public static Ending twoHalves(long seed) {
        return ScriptedScenario.run(SimulationOptions.calm(seed, 2).withSpares(2, 2), script -> {
            int tieBreaker = script.nearest().stream().filter(machine -> machine < 2).findFirst().orElseThrow();
            int other = 1 - tieBreaker;
            script.put(0, "old");
            script.cut((from, to) -> from % 2 != to % 2);
            script.boot(2, 3);
            script.pass(SimulatedNodes.SLOTS.replaceAfter().multipliedBy(3));
            script.put(tieBreaker, "new");
            script.mayOnlyRead(other, "new");
            script.mayOnlyRead(other + 2, "new");
        });
    }
}
