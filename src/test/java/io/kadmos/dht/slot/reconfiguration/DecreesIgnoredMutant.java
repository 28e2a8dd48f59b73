package io.kadmos.dht.slot.reconfiguration;

import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.record.Member;

/** Mutant: a proposer proposes its own choice of members although another decree may already be chosen. */
final class DecreesIgnoredMutant {

    private DecreesIgnoredMutant() {}

    static void onPrepareResponse(ReconfigurationProposal proposal, Member member, ReconfigurationVerdict verdict) {
        proposal.onPrepareResponse(member, verdict instanceof ReconfigurationVerdict.Granted(var slot, _)
                ? new ReconfigurationVerdict.Granted(slot, null)
                : verdict);
    }
}
