package io.kadmos.dht.slot.change;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.ConfigurationTransition;

/** A mutant: the members that stay need their newcomer to decide who comes after it. */
final class NewcomerNeededMutant {

    private NewcomerNeededMutant() {}

    static Votes noVotes(ConfigurationTransition present) {
        return Votes.of(present.current());
    }
}
