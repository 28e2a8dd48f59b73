package io.kadmos.simulation.cluster;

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
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.faults.Fault;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.SimulatedClock;
import io.kadmos.simulation.runtime.World;

/**
 * Performs, after healing, the manual steps for cases that the protocol does not resolve itself (protocol.md §12.4).
 */
public final class Operator {

    private final World world;
    private final Cluster cluster;
    private final SimulationOptions options;

    public Operator(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.options = options;
    }

    /**
     * The machines whose nodes request an empty data directory. Either their disks count as rolled back, because other
     * nodes saw later writes from a copy, or their promises are far in the future.
     */
    public List<Machine> askingForNewDisks() {
        Instant now = SimulatedClock.BEGINNING.plusNanos(world.scheduler().nowNanos());
        long horizon = HybridClock.at(now.plus(HybridClock.MAX_LEAD));
        return cluster.present().stream()
                .filter(machine -> (options.has(Fault.DISK_COPIES) && machine.saysRolledBack())
                        || (hasPromisedBeyond(horizon, machine) && machine.says(Reason.CLOCK_SKEW)))
                .toList();
    }

    /**
     * Restarts the nodes that request a restart: they followed a clock that was far ahead, but made no promise with it.
     * Returns whether there was such a node.
     */
    public boolean restartThoseLedAstray() {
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

    /** The machines whose promises are so far ahead of most other machines that they reject all ballots from those. */
    public List<Machine> farAhead() {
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

    /** The highest HLC timestamp in a machine's reconfiguration promises. */
    private long greatestDecree(Machine machine) {
        return IntStream.range(0, options.slots().count()).mapToObj(Slot::new)
                .flatMap(slot -> cluster.state(machine, slot).stream()).map(SlotState::promised)
                .filter(Objects::nonNull).mapToLong(Ballot::hlc).max().orElse(0);
    }

    /** Empties a node's data directory and restarts the node. */
    public void replaceDisk(Machine machine) {
        world.timeline().add("an operator replaces the disk of node-" + machine.index());
        machine.loseDisk(cluster.newDisk());
        cluster.boot(machine);
    }
}
