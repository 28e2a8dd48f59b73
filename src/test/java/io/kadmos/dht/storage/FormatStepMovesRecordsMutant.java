package io.kadmos.dht.storage;

import java.util.Optional;

import io.kadmos.dht.record.BootstrapFlags;
import io.kadmos.dht.record.BootstrapRecord;

/** Mutant: a node that starts after its format step gives idempotency records the keys of a new cluster. */
final class FormatStepMovesRecordsMutant {

    private FormatStepMovesRecordsMutant() {}

    static Optional<BootstrapRecord> bootstrapRecord(NodeMetadata metadata) {
        return metadata.bootstrapRecord()
                .map(stored -> metadata.format().isPending() ? stored : stored.with(BootstrapFlags.ALL));
    }
}
