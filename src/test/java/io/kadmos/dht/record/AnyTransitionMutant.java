package io.kadmos.dht.record;

/** A mutant: a node takes any succession that it is told, an older one as well. */
final class AnyTransitionMutant {

    private AnyTransitionMutant() {}

    static boolean isNewerThan(ConfigurationTransition transition, ConfigurationTransition other) {
        return !transition.equals(other);
    }
}
