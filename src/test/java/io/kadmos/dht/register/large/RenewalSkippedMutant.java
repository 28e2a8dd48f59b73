package io.kadmos.dht.register.large;

import io.kadmos.dht.record.UploadId;

/** Mutant: a transfer does not renew its upload record. */
final class RenewalSkippedMutant {

    private RenewalSkippedMutant() {}

    static void renew(UploadRecords records, UploadId upload) {
        // The record keeps its version.
    }
}
