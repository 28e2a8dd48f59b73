package io.kadmos.dht.register.replica;

import java.util.Optional;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.storage.StorageCases;

/** The near member has a leftover record of an older epoch, which the far member's absence outranks (R6). */
public final class EarlyOverAnAbsence {

    private EarlyOverAnAbsence() {}

    /** Whether the far member accepts the record, which its own promise makes the gateway withdraw. */
    public static Optional<Boolean> isAccepted(long seed) {
        Ballot ballot = new Ballot(2, seed + 1, 1);
        return Optional
                .of(Acceptor.admitsEarly(StorageCases.absentRowThatPromised(ballot), new Ballot(1, seed, 1), ballot));
    }
}
