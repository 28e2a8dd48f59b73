package io.kadmos.dht.record;

/** Mutant: an absent key has no epoch floor, so any record outranks its absence. */
public final class AbsentAtZeroMutant {

    private AbsentAtZeroMutant() {}

    /** Returns the lowest possible ballot. */
    public static Ballot absentIn(int epoch) {
        return new Ballot(0, 0, 0);
    }
}
