package io.kadmos.dht.register.coordinator.write;

/** Mutant: a group reports a key as created that a single member has accepted. */
final class GroupAcceptedByOneMutant {

    private GroupAcceptedByOneMutant() {}

    static boolean isChosen(GroupPhase.Tally<?> acceptances) {
        return acceptances.granted() > 0;
    }
}
