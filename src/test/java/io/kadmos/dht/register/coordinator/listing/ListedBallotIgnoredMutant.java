package io.kadmos.dht.register.coordinator.listing;

import java.util.List;

import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.register.coordinator.listing.RangeResponses.Copy;

/** Mutant: a page takes the first row of a key that a quorum lists, whatever their ballots are. */
final class ListedBallotIgnoredMutant {

    private ListedBallotIgnoredMutant() {}

    static boolean isProved(Summary summary, List<Copy> copies, Slot slot, Configuration configuration) {
        return copies.size() >= configuration.quorum();
    }
}
