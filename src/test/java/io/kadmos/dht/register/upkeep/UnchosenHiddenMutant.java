package io.kadmos.dht.register.upkeep;

import io.kadmos.dht.record.Ballot;

/** Mutant: a replica hides a tombstone without asking the other members. */
final class UnchosenHiddenMutant {

    private UnchosenHiddenMutant() {}

    static boolean isChosen(ChosenTombstones search, ChosenTombstones.Candidates slot, Ballot accepted) {
        return true;
    }
}
