package io.kadmos.dht.record;

import java.util.stream.Collectors;

import io.kadmos.dht.slot.placement.Shares;
import io.kadmos.dht.slot.placement.Targets;

/** Mutant: epoch 1 is computed by balanced placement. */
final class FormationReplacedMutant {

    private FormationReplacedMutant() {}

    static Configuration configuration(BootstrapRecord formation, Slot slot) {
        Shares shares = new Shares(formation.members().stream().collect(Collectors.toMap(member -> member, _ -> "")),
                formation.replicationFactor(), formation.slots());
        return new Configuration(BootstrapRecord.EPOCH, new Targets(shares).of(slot));
    }
}
