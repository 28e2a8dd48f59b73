package io.kadmos.dht.register.backup;

import java.util.Map;
import java.util.Optional;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.simulation.mutants.Private;

/** Mutant: each key of a transaction decides by its own quorum whether that has committed. */
final class DecidedTwiceMutant {

    private DecidedTwiceMutant() {}

    static Optional<Ballot> decide(ClusterSnapshot snapshot, Version transaction, ReplicaValue record) {
        ((Map<?, ?>) Private.get(snapshot, "decisions")).clear();
        return snapshot.decide(transaction, record);
    }
}
