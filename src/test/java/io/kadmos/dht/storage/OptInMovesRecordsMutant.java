package io.kadmos.dht.storage;

import java.util.Optional;

import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Feature;

/** Mutant: a node that starts after an opt-in gives idempotency records the keys of a new cluster. */
final class OptInMovesRecordsMutant {

    private OptInMovesRecordsMutant() {}

    static Optional<BootstrapRecord> bootstrapRecord(NodeMetadata metadata) {
        return metadata.bootstrapRecord().map(stored -> metadata.permanentFeatures().isEmpty()
                ? stored
                : stored.with(stored.features().with(Feature.SLOT_PREFIXES)));
    }
}
