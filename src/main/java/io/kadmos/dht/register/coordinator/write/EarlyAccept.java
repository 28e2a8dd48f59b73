package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * A record that a round has sent to its far member together with the PREPARE, before it had a quorum of promises
 * (protocol.md R27). Pure.
 *
 * @param basis what the near member holds, from which the record is derived
 */
record EarlyAccept(Member far, ReplicaValue basis, Decision.Propose proposal) {

    /** The limit on the record, so that it fits into the datagram of its PREPARE. */
    static final int MAX_BYTES = 900;

    /** What the second promise of the round means for the record. */
    enum Verdict {
        /** An ordinary round would have proposed the same record, so every member may accept it. */
        CONFIRMED,
        /** The far member has not accepted the record and never will, so the round may propose another one. */
        WITHDRAWN,
        /** The record is outdated, but the far member may accept it. Only a new ballot can carry another one. */
        UNDECIDED
    }

    Ballot ballot() {
        return proposal.record().accepted();
    }

    Ballot basisBallot() {
        return basis.accepted(ballot().epoch());
    }

    /** Judges the second promise. A member that reports a full disk declines every early ACCEPT at this ballot. */
    Verdict judge(Member member, ReplicaValue held, boolean isFull) {
        Ballot accepted = held.accepted(ballot().epoch());
        if (accepted.equals(ballot())) {
            return Verdict.CONFIRMED;
        }
        boolean isNewer = basisBallot().isBelow(accepted);
        if (member.equals(far)) {
            return isNewer || isFull ? Verdict.WITHDRAWN : Verdict.CONFIRMED;
        }
        return isNewer ? Verdict.UNDECIDED : Verdict.CONFIRMED;
    }
}
