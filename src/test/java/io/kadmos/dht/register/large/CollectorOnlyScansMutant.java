package io.kadmos.dht.register.large;

import io.kadmos.dht.record.UploadId;

/** Mutant: a collector finds garbage only by visiting one upload after another. */
final class CollectorOnlyScansMutant {

    private CollectorOnlyScansMutant() {}

    static void changed(ChunkCollector collector, UploadId upload) {
        // Only the scan finds the upload.
    }
}
