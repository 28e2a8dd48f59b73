package io.kadmos.dht.register.replica;

import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.record.Ballot;

/** Mutant: the far member does not check that the write has no idempotency record. */
final class OwnRowSkippedMutant {

    private OwnRowSkippedMutant() {}

    static boolean matches(RowBallot expected, Ballot held) {
        return expected.accepted().equals(Ballot.absentIn(held.epoch())) || Acceptor.matches(expected, held);
    }
}
