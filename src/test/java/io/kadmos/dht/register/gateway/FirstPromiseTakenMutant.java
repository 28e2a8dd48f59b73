package io.kadmos.dht.register.gateway;

/** A mutant: a proposer goes on from the record of the first promise, not from the one with the greatest ballot. */
final class FirstPromiseTakenMutant {

    private FirstPromiseTakenMutant() {}

    static ReplicaValue newest(Promises promises, int epoch) {
        return promises.held().getFirst();
    }
}
