package io.kadmos.dht.slot.change;

import io.kadmos.dht.message.ChangeVerdict;
import io.kadmos.dht.record.Member;

/** Mutant: a proposer proposes its own choice of members although another decree may already be chosen. */
final class DecreesIgnoredMutant {

    private DecreesIgnoredMutant() {}

    static void onPrepareResponse(ChangeProposal proposal, Member member, ChangeVerdict verdict) {
        proposal.onPrepareResponse(member, verdict instanceof ChangeVerdict.Granted(var slot, _)
                ? new ChangeVerdict.Granted(slot, null)
                : verdict);
    }
}
