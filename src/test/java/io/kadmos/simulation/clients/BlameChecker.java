package io.kadmos.simulation.clients;

import java.util.Collections;
import java.util.Set;

import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.faults.Fault;
import io.kadmos.simulation.mutants.Private;
import io.kadmos.simulation.runtime.World;

/** Checks that no failure names a node as silent that is up, reachable and responding (protocol.md R31). */
record BlameChecker(World world, Cluster cluster, SimulationOptions options) {

    /** After a fault, a gateway needs this long to retransmit its requests. */
    private static final long SETTLING_NANOS = 3_000_000_000L;
    /** With these faults, a process may receive requests and not respond, or be called at a wrong address. */
    private static final Set<Fault> SILENCING = Set.of(Fault.SLOW_SYNCS, Fault.HUNG_DISKS, Fault.FULL_DISKS,
            Fault.NEW_ADDRESSES, Fault.DISK_COPIES);

    void check(Machine gateway, Object outcome) {
        FailureCause cause = switch (outcome) {
            case NotApplied(var reason) -> reason;
            case OutcomeUnknown unknown -> unknown.obstacle();
            default -> null;
        };
        if (cause instanceof FailureCause.NoMajority(var silent) && Collections.disjoint(options.faults(), SILENCING)) {
            cluster.present().stream()
                    .filter(other -> silent.contains(other.identity().name()) && isResponding(other, gateway))
                    .forEach(other -> world.findings().add("node-" + gateway.index() + " blames a missing majority on"
                            + " node-" + other.index() + ", which is responding"));
        }
    }

    private boolean isResponding(Machine other, Machine gateway) {
        long since = Math.max(Math.max(other.awakeSinceNanos(), gateway.awakeSinceNanos()),
                world.network().reliableSinceNanos(other.index(), gateway.index()));
        return other.isServing() && world.scheduler().nowNanos() - since > SETTLING_NANOS && hasMet(gateway, other);
    }

    /** A gateway pings a member that it has not met since its start too rarely to show that their link is cut. */
    private static boolean hasMet(Machine gateway, Machine other) {
        return gateway.node().map(node -> Private.get(Private.get(node, "executor"), "running"))
                .map(running -> (Membership) Private.get(running, "membership"))
                .flatMap(membership -> membership.contact(other.member().node())).isPresent();
    }
}
