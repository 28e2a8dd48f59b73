package io.kadmos.dht.slot;

import java.util.Set;

import io.kadmos.dht.record.Member;

/** Mutant: a page needs only one member of each slot. */
final class PageWithoutMajorityMutant {

    private PageWithoutMajorityMutant() {}

    static boolean hasQuorums(Roster roster, Member member, Set<Member> absent) {
        return absent.size() < roster.members().size();
    }
}
