package io.kadmos.dht.register.replica;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.storage.Row;

/** Mutant: an absent row admits an early ACCEPT whose basis is of an older epoch. */
final class BasisWithoutFloorMutant {

    private BasisWithoutFloorMutant() {}

    static boolean admitsEarly(Row row, Ballot basis, Ballot ballot) {
        return Acceptor.admitsEarly(row, !row.isCorrupt() && row.record().isEmpty() ? ballot : basis, ballot);
    }
}
