package io.kadmos.dht.register.upkeep;

import io.kadmos.dht.record.Ballot;

/** Mutant: a replica hides a tombstone of an older epoch that only a quorum holds. */
final class OlderTombstoneHiddenMutant {

    private OlderTombstoneHiddenMutant() {}

    static boolean isChosen(ChosenTombstones search, ChosenTombstones.Candidates slot, Ballot accepted) {
        return slot.holders().isWon();
    }
}
