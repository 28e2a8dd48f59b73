package io.kadmos.dht.register.replica;

import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.record.Ballot;

/** Mutant: the far member does not check the idempotency record of the evicted write. */
final class EvictedRowSkippedMutant {

    private EvictedRowSkippedMutant() {}

    static boolean matches(RowBallot expected, Ballot held) {
        return !expected.accepted().equals(Ballot.absentIn(held.epoch())) || Acceptor.matches(expected, held);
    }
}
