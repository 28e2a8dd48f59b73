package io.kadmos.dht.register.replica;

import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.record.Ballot;

/** Mutant: the far member checks only whether a row exists. */
final class RowBallotIgnoredMutant {

    private RowBallotIgnoredMutant() {}

    static boolean matches(RowBallot expected, Ballot held) {
        Ballot absent = Ballot.absentIn(held.epoch());
        return expected.accepted().equals(absent) == held.equals(absent);
    }
}
