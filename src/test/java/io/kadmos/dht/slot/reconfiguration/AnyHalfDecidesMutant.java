package io.kadmos.dht.slot.reconfiguration;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.ConfigurationTransition;

/** Mutant: any half of the members can decide a reconfiguration, even the half without the tie-breaker. */
final class AnyHalfDecidesMutant {

    private AnyHalfDecidesMutant() {}

    static Votes noVotes(ConfigurationTransition present) {
        return Votes.of(present.current().members(), present.current().half());
    }
}
