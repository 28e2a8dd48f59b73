package io.kadmos.dht.slot.reconfiguration;

import java.util.List;

import io.kadmos.dht.record.Member;

/** Mutant: a member is replaced although another member still reaches it. */
final class LossDecidedAloneMutant {

    private LossDecidedAloneMutant() {}

    static boolean hasLostAll(PeerReport report, List<Member> members) {
        return true;
    }
}
