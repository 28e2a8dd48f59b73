package io.kadmos.dht.slot.reconfiguration;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.ConfigurationTransition;

/** Mutant: the remaining members need the joining replica's vote to decide the next reconfiguration. */
final class JoinerNeededMutant {

    private JoinerNeededMutant() {}

    static Votes noVotes(ConfigurationTransition present) {
        return Votes.of(present.current());
    }
}
