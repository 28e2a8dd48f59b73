package io.kadmos.dht.membership.clock;

import java.time.Instant;
import java.util.Optional;

/** A mutant: a node believes its own time of day, whatever the others say. */
final class OwnTimeBelievedMutant {

    private OwnTimeBelievedMutant() {}

    static Optional<Instant> time(ClusterTime time) {
        return Optional.of(time.look().wall());
    }
}
