package io.kadmos.dht.storage;

import io.kadmos.dht.record.StoredRecord;

/** Mutant: a full replica refuses to store a version that it already holds. */
final class RewriteRefusedMutant {

    private RewriteRefusedMutant() {}

    static boolean isRewrite(Row row, StoredRecord record) {
        return false;
    }
}
