package io.kadmos.dht.record;

/** Mutant: a record does not report the epoch in which its chain began. */
final class CreatedEpochForgottenMutant {

    private CreatedEpochForgottenMutant() {}

    static int createdEpoch(WriteHistory history) {
        return 0;
    }
}
