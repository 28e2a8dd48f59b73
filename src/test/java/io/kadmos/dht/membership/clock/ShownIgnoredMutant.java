package io.kadmos.dht.membership.clock;

/** A mutant: what most other nodes show of the cluster's readings counts for nothing. */
final class ShownIgnoredMutant {

    private ShownIgnoredMutant() {}

    static long shown(ClusterTime time) {
        return 0;
    }
}
