package io.kadmos.dht.register.coordinator.write;

import java.util.List;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * A record that a round has sent to its far member together with the PREPARE, before it had a quorum of promises
 * (protocol.md R27). Pure.
 *
 * @param basis what the near member holds, from which the record is derived
 * @param requiredRows the near member's idempotency records, which the second member must hold too (protocol.md R30)
 */
record EarlyAccept(Member far, ReplicaValue basis, Decision.Propose proposal, List<RowBallot> requiredRows) {

    /** What the second promise of the round means for the record. */
    enum Verdict {
        /** An ordinary round would have proposed the same record, so every member may accept it. */
        CONFIRMED,
        /** The far member has not accepted the record and never will, so the round may propose another one. */
        WITHDRAWN,
        /** The record may be wrong, but the far member may accept it. Only a new ballot can carry another one. */
        UNDECIDED
    }

    Ballot ballot() {
        return proposal.record().accepted();
    }

    Ballot basisBallot() {
        return basis.accepted(ballot().epoch());
    }

    /** Judges the second promise. A member that reports a full disk declines every early ACCEPT at this ballot. */
    Verdict judge(Member member, Response.Promised promise) {
        Ballot accepted = new ReplicaValue(promise.header(), null).accepted(ballot().epoch());
        if (accepted.equals(ballot())) {
            return Verdict.CONFIRMED;
        }
        boolean isNewer = basisBallot().isBelow(accepted);
        if (member.equals(far) && (isNewer || promise.full())) {
            return Verdict.WITHDRAWN;
        }
        return !isNewer && (requiredRows.isEmpty() || promise.holdsRows()) ? Verdict.CONFIRMED : Verdict.UNDECIDED;
    }
}
