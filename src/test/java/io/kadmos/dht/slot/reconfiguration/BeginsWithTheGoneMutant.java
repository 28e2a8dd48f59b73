package io.kadmos.dht.slot.reconfiguration;

import java.util.Set;

import io.kadmos.dht.record.Member;

/** Mutant: an epoch may begin with members that have left permanently. */
final class BeginsWithTheGoneMutant {

    private BeginsWithTheGoneMutant() {}

    static Set<Member> staying(SlotReconfiguration change) {
        return Set.of();
    }
}
