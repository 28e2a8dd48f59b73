package io.kadmos.dht.record;

/** Mutant: the promise ceiling from before a restart applies only in the first epoch. */
final class CeilingOfOneEpochMutant {

    private CeilingOfOneEpochMutant() {}

    static Ballot ceiling(int epoch, long hlc) {
        return epoch == 1 ? Ballot.ceiling(epoch, hlc) : Ballot.absentIn(epoch);
    }
}
