package io.kadmos.dht.membership.clock;

/** Mutant: a node ignores the HLC timestamp that most other nodes have reached. */
final class ShownIgnoredMutant {

    private ShownIgnoredMutant() {}

    static long shown(ClusterTime time) {
        return 0;
    }
}
