package io.kadmos.dht.storage;

import io.kadmos.dht.record.StoredRecord;

/** Mutant: a replica accepts a record whose ballot is far older than its node's closed timestamp. */
final class LateAcceptedMutant {

    private LateAcceptedMutant() {}

    static boolean isTooLate(ClosedTimestamps closedTimestamps, StoredRecord record) {
        return false;
    }
}
