package io.kadmos.dht.storage;

import io.kadmos.dht.record.StoredRecord;

/** A mutant: a replica accepts what lies long before the point up to which its node has told all. */
final class LateAcceptedMutant {

    private LateAcceptedMutant() {}

    static boolean isTooLate(ClosedTimestamps closedTimestamps, StoredRecord record) {
        return false;
    }
}
