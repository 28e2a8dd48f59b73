package io.kadmos.simulation.faults;

import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.clients.Workload;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.runtime.World;

/**
 * Another cluster with the same node names, secret and keys, whose nodes take addresses of the first (protocol.md W18).
 * It has its own clients and invariants. In half of the runs its last node joins late, so that the epochs of the two
 * clusters may be equal, or either may be ahead.
 */
public final class SecondCluster {

    private static final int MAX_MACHINES = 3;
    private static final long MAX_STAY_NANOS = 10_000_000_000L;

    private final World world;
    private final Cluster first;
    private final Cluster second;
    private final Workload workload;
    private final RandomGenerator random;
    private boolean haveBootstrapped;

    SecondCluster(World world, Cluster first, SimulationOptions ofFirst) {
        this.world = world;
        this.first = first;
        this.random = world.fork();
        int machines = random.nextInt(1, Math.min(MAX_MACHINES, ofFirst.machines()) + 1);
        int spares = machines < first.machines().size() && random.nextBoolean() ? 1 : 0;
        SimulationOptions options = new SimulationOptions(ofFirst.seed(), machines, spares, machines, ofFirst.slots(),
                Set.of(Fault.SECOND_CLUSTER, Fault.NEW_ADDRESSES), true, 2, ofFirst.attempts(), false,
                ofFirst.trouble(), ofFirst.rowCacheBytes(), false, Topology.NEAREST);
        this.second = new Cluster(world, options, 1);
        this.workload = new Workload(world, second, options);
    }

    public Cluster cluster() {
        return second;
    }

    public Workload workload() {
        return workload;
    }

    void start() {
        second.machines().forEach(machine -> machine.boot(machine.endpoint()));
        workload.start();
    }

    /**
     * Stops a machine of the first cluster, and restarts its namesake at its address for a while. The machine returns
     * during that time or afterwards. Returns the machine, unless none could be displaced.
     */
    Optional<Machine> displace(Consumer<Machine> bootLater) {
        Machine stranger = second.machine(random.nextInt(second.machines().size()));
        Machine victim = first.machine(stranger.index());
        Endpoint home = second.address(stranger.index());
        haveBootstrapped |= first.hasBootstrapped() && second.hasBootstrapped();
        if (!haveBootstrapped || !victim.isUp() || !stranger.endpoint().equals(home)) {
            return Optional.empty();
        }
        victim.crash();
        stranger.crash();
        stranger.boot(victim.endpoint());
        long stayNanos = random.nextLong(1, MAX_STAY_NANOS);
        world.scheduler().after(random.nextLong(stayNanos), () -> bootLater.accept(victim));
        world.scheduler().after(stayNanos, () -> {
            if (stranger.isUp()) {
                stranger.crash();
                stranger.boot(home);
            }
        });
        return Optional.of(victim);
    }

    void end() {
        workload.stop();
        second.machines().forEach(Machine::crash);
    }
}
