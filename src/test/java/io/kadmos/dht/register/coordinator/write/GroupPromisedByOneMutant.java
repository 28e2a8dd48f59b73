package io.kadmos.dht.register.coordinator.write;

/** Mutant: a group proposes a key that a single member has promised. */
final class GroupPromisedByOneMutant {

    private GroupPromisedByOneMutant() {}

    static boolean mayPropose(GroupPhase.Tally<?> promises) {
        return promises.granted() > 0 && !promises.isDeclined();
    }
}
