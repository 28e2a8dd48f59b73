package io.kadmos.dht.slot.change;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.ConfigurationTransition;

/** A mutant: any half of the members decides on the next ones, also the one without the senior member. */
final class AnyHalfDecidesMutant {

    private AnyHalfDecidesMutant() {}

    static Votes noVotes(ConfigurationTransition present) {
        return Votes.of(present.current().members(), present.current().half());
    }
}
