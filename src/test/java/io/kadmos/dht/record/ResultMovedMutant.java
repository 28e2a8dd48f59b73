package io.kadmos.dht.record;

import io.kadmos.dht.id.Key;

/** Mutant: a result is stored under a key that the previous release does not read. */
final class ResultMovedMutant {

    private ResultMovedMutant() {}

    static Key ofResult(OpId retry) {
        return Key.of(TransactionKeys.ofResult(retry).text() + "-moved");
    }
}
