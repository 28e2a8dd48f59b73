package io.kadmos.simulation.load;

import java.util.List;

import io.kadmos.simulation.cluster.Machine;

/** What happens to a cluster that runs at 60% of its capacity. When a disturbance has ended, all nodes run. */
enum Disturbance {
    /** The load starts at its full rate. */
    SUDDEN_START,
    /** All nodes are four times slower for 5 s. */
    SLOW_NODES,
    /** The load is three times as high for 30 s. */
    THREEFOLD_LOAD,
    /** The nodes of one zone crash, and start again after 15 s. */
    RETURN_OF_A_ZONE,
    /** All nodes crash, and start again after a second. */
    RESTART_OF_ALL;

    /** Applies this disturbance, and returns when it has ended and the load has its usual rate. */
    void apply(LoadedCluster nodes, double usualRate) {
        switch (this) {
            case SUDDEN_START -> {
                nodes.load().rate(0);
                nodes.pass(1);
            }
            case SLOW_NODES -> {
                nodes.cost(LoadedCluster.COST.multipliedBy(4));
                nodes.pass(5);
                nodes.cost(LoadedCluster.COST);
            }
            case THREEFOLD_LOAD -> {
                nodes.load().rate(3 * usualRate);
                nodes.pass(30);
            }
            case RETURN_OF_A_ZONE -> restart(nodes, nodes.zone(0), 15);
            case RESTART_OF_ALL -> restart(nodes, nodes.cluster().present(), 1);
        }
        nodes.load().rate(usualRate);
    }

    private static void restart(LoadedCluster nodes, List<Machine> machines, int afterSeconds) {
        machines.forEach(Machine::crash);
        nodes.pass(afterSeconds);
        nodes.cluster().bootAll();
    }
}
