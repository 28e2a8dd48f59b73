package io.kadmos.dht.membership.clock;

import java.time.Instant;
import java.util.Optional;

/** Mutant: a node trusts its own wall clock, regardless of what other nodes report. */
final class OwnTimeTrustedMutant {

    private OwnTimeTrustedMutant() {}

    static Optional<Instant> time(ClusterTime time) {
        return Optional.of(time.check().wall());
    }
}
