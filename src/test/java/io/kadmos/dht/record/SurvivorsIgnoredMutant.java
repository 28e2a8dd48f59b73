package io.kadmos.dht.record;

/** Mutant: a state transfer after a recovery reads from as few sources as after an ordinary reconfiguration. */
final class SurvivorsIgnoredMutant {

    private SurvivorsIgnoredMutant() {}

    static boolean isOfRecovery(ConfigurationTransition transition) {
        return false;
    }
}
