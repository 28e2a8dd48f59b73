package io.kadmos.dht.register.coordinator.round;

import io.kadmos.dht.record.HybridClock;

/**
 * Mutant: the timestamps in ballots and versions follow only the wall clock, so they repeat when the clock is set back.
 * The proposer ID is derived from the disk ID instead of being random, so the next process reuses it.
 */
final class NumbersResetMutant {

    private NumbersResetMutant() {}

    static long tick(GatewayContext gateway) {
        return HybridClock.at(gateway.loop().wallTime());
    }

    static long proposer(GatewayContext gateway) {
        return gateway.table().self().disk().high();
    }
}
