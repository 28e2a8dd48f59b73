package io.kadmos.simulation.load;

/**
 * The capacity of simulated clusters, as {@link CapacityTest} measures it and docs/internals/benchmarks.md shows it.
 * Rates are requests per node and second.
 */
enum Capacity {
    OF_3(3, 8, 280, 353), OF_5(5, 8, 260, 328), OF_10(10, 8, 220, 299), OF_20(20, 8, 170, 231), OF_30(30, 9, 130,
            206), OF_60(60, 9, 70, 151), OF_100(100, 10, 70, 88), OF_250(250, 10, 65, 76);

    final int nodes;
    /** The rate at which the search begins. */
    final int firstRate;
    final int rate;
    /** A few slots per node spread the load evenly, and settle much sooner than all 4,096. */
    private final int slotBits;

    Capacity(int nodes, int slotBits, int firstRate, int rate) {
        this.nodes = nodes;
        this.slotBits = slotBits;
        this.firstRate = firstRate;
        this.rate = rate;
    }

    /** The requests per second of the whole cluster. */
    int total() {
        return nodes * rate;
    }

    LoadedCluster boot(long seed) {
        return LoadedCluster.settled(seed, nodes, slotBits);
    }
}
