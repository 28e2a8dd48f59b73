package io.kadmos.dht.slot.reconfiguration;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.SlotState;

/** Mutant: a member votes on a reconfiguration before it has completed the state transfer for its own epoch. */
final class VoteOfAnyMemberMutant {

    private VoteOfAnyMemberMutant() {}

    static boolean hasVote(ReconfigurationAcceptor acceptor, SlotState state, int epoch, Ballot ballot) {
        return state.current().epoch() == epoch;
    }
}
