package io.kadmos.dht.register.backup;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;

/** Mutant: a backup reads one member's snapshot. */
final class ImageOfOneMutant {

    private ImageOfOneMutant() {}

    static Votes votes(Configuration configuration) {
        return Votes.of(configuration.members(), 1);
    }
}
