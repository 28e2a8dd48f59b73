package io.kadmos.dht.storage;

import io.kadmos.dht.record.StoredRecord;

/** Mutant: a replica stores values in the reserve of its disk. */
final class ReserveIgnoredMutant {

    private ReserveIgnoredMutant() {}

    static boolean hasSpaceFor(Rows rows, Row row, StoredRecord record) {
        return true;
    }
}
