package io.kadmos.dht.record;

/** A mutant: after a recovery a member takes over from as few survivors as after any other change. */
final class SurvivorsIgnoredMutant {

    private SurvivorsIgnoredMutant() {}

    static boolean isOfRecovery(ConfigurationTransition transition) {
        return false;
    }
}
