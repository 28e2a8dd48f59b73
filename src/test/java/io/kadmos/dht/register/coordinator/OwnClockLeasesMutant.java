package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Mutant: a TTL starts at the node's own wall-clock time, even if that clock is wrong. */
final class OwnClockLeasesMutant {

    private OwnClockLeasesMutant() {}

    static Optional<Instant> endOf(RegisterClient client, Duration timeToLive) {
        return Optional.of(client.gateway().loop().wallTime().plus(timeToLive));
    }
}
