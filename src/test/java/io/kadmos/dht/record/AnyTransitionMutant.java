package io.kadmos.dht.record;

/** Mutant: a node adopts every configuration transition that it receives, even an older one. */
final class AnyTransitionMutant {

    private AnyTransitionMutant() {}

    static boolean isNewerThan(ConfigurationTransition transition, ConfigurationTransition other) {
        return !transition.equals(other);
    }
}
