package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Mutant: a proposer builds on the record of the first promise instead of the record with the highest ballot. */
final class FirstPromiseTakenMutant {

    private FirstPromiseTakenMutant() {}

    static ReplicaValue newest(Promises promises, int epoch) {
        return promises.held().getFirst();
    }
}
