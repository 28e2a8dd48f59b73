package io.kadmos.dht.membership.clock;

import java.time.Instant;
import java.util.Optional;

/** Mutant: a node trusts its own wall clock, regardless of what other nodes report. */
final class OwnTimeBelievedMutant {

    private OwnTimeBelievedMutant() {}

    static Optional<Instant> time(ClusterTime time) {
        return Optional.of(time.look().wall());
    }
}
