package io.kadmos.dht.record;

import java.util.stream.Collectors;

import io.kadmos.dht.slot.placement.Shares;
import io.kadmos.dht.slot.placement.Targets;

/** Mutant: epoch 1 is computed by balanced placement. */
final class BootstrapRecordReplacedMutant {

    private BootstrapRecordReplacedMutant() {}

    static Configuration configuration(BootstrapRecord bootstrapRecord, Slot slot) {
        Shares shares = new Shares(
                bootstrapRecord.members().stream().collect(Collectors.toMap(member -> member, _ -> "")),
                bootstrapRecord.replicationFactor(), bootstrapRecord.slots());
        return new Configuration(BootstrapRecord.EPOCH, new Targets(shares).of(slot));
    }
}
