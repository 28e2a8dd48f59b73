package io.kadmos.dht.storage;

import io.kadmos.dht.record.Ballot;

/** Mutant: a member accepts early without having promised the ballot. */
final class PromiseUncheckedMutant {

    private PromiseUncheckedMutant() {}

    static boolean allowsEarlyAccept(Row row, Ballot ballot) {
        return true;
    }
}
