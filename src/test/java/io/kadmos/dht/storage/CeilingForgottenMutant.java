package io.kadmos.dht.storage;

/** Mutant: a node loses its promise ceiling when it restarts. */
final class CeilingForgottenMutant {

    private CeilingForgottenMutant() {}

    static long promiseCeiling(NodeMetadata metadata) {
        return 0;
    }
}
