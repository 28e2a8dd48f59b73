package io.kadmos.dht.register.coordinator.round;

import io.kadmos.dht.record.TrustedTime;

/** Mutant: a node expires values by its own wall clock, even if that clock is wrong. */
final class OwnClockEndsMutant {

    private OwnClockEndsMutant() {}

    static TrustedTime trustedTime(GatewayContext gateway) {
        return TrustedTime.of(gateway.loop().wallTime(), gateway.loop().uptime());
    }
}
