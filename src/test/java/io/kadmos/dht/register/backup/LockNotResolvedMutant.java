package io.kadmos.dht.register.backup;

import java.util.Optional;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Mutant: a backup always has the value under a lock. */
final class LockNotResolvedMutant {

    private LockNotResolvedMutant() {}

    static Optional<Ballot> decide(ClusterSnapshot snapshot, Version transaction, ReplicaValue record) {
        return Optional.empty();
    }
}
