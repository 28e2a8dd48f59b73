package io.kadmos.dht.record;

/** A mutant: a record does not tell in which epoch its chain of writes began. */
final class CreatedEpochForgottenMutant {

    private CreatedEpochForgottenMutant() {}

    static int createdEpoch(WriteHistory history) {
        return 0;
    }
}
