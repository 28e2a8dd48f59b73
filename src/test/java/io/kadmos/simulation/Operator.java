package io.kadmos.simulation;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

import io.kadmos.dht.node.Readiness.Reason;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.storage.DurableRows;

/** Does, after healing, what the protocol promises in no other way (protocol.md §12.4). */
final class Operator {

    private final World world;
    private final Cluster cluster;
    private final SimulationOptions options;

    Operator(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.options = options;
    }

    /**
     * The machines whose nodes ask for an empty directory: their disks count as put back, because the others have seen
     * later edits of a copy; or they have promised to wait for a time that is far ahead.
     */
    List<Machine> askingForNewDisks() {
        Instant now = SimulatedClock.BEGINNING.plusNanos(world.scheduler().nowNanos());
        long horizon = HybridClock.at(now.plus(HybridClock.MAX_LEAD));
        return cluster.present().stream()
                .filter(machine -> (options.has(Fault.DISK_COPIES) && machine.saysRolledBack())
                        || (hasPromisedBeyond(horizon, machine) && machine.says(Reason.CLOCK_SKEW)))
                .toList();
    }

    /**
     * Starts the nodes again that ask for it: they have followed a clock that was far ahead, but promised nothing by
     * it. Returns whether there was one.
     */
    boolean restartThoseLedAstray() {
        List<Machine> asking = cluster.present().stream()
                .filter(machine -> options.has(Fault.CLOCK_JUMPS) && machine.advisesAboutItsClock("restart it"))
                .toList();
        for (Machine machine : asking) {
            world.timeline().add("an operator starts node-" + machine.index() + " again");
            machine.crash();
            cluster.boot(machine);
        }
        return !asking.isEmpty();
    }

    /** The machines that have promised so far ahead of most others that they can vote for none of their ballots. */
    List<Machine> farAhead() {
        if (!options.has(Fault.CLOCK_JUMPS)) {
            return List.of();
        }
        List<Long> ceilings = cluster.present().stream().map(Operator::ceiling).sorted().toList();
        long most = ceilings.get((ceilings.size() - 1) / 2) + HybridClock.span(HybridClock.MAX_LEAD);
        return cluster.present().stream().filter(machine -> hasPromisedBeyond(most, machine)).toList();
    }

    private boolean hasPromisedBeyond(long reading, Machine machine) {
        return ceiling(machine) > reading || greatestDecree(machine) > reading;
    }

    private static long ceiling(Machine machine) {
        byte[] fact = machine.disk().durable().get(new RowName(DurableRows.nameOfPromiseCeiling()));
        return fact == null ? 0 : DurableRows.readNumber(fact);
    }

    /** The greatest clock reading in a machine's promises about the members of slots. */
    private long greatestDecree(Machine machine) {
        return IntStream.range(0, options.slots().count()).mapToObj(Slot::new)
                .flatMap(slot -> cluster.state(machine, slot).stream()).map(SlotState::promised)
                .filter(Objects::nonNull).mapToLong(Ballot::hlc).max().orElse(0);
    }

    /** Empties the directory of a node and starts it again. */
    void replaceDisk(Machine machine) {
        world.timeline().add("an operator replaces the disk of node-" + machine.index());
        machine.loseDisk(cluster.newDisk());
        cluster.boot(machine);
    }
}
