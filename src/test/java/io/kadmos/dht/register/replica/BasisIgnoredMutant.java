package io.kadmos.dht.register.replica;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.storage.Row;

/** Mutant: a member accepts early although it holds a newer record than the basis. */
final class BasisIgnoredMutant {

    private BasisIgnoredMutant() {}

    static boolean admitsEarly(Row row, Ballot basis, Ballot ballot) {
        return Acceptor.admitsEarly(row, ballot, ballot);
    }
}
