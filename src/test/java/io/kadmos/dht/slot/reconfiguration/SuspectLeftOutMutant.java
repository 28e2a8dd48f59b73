package io.kadmos.dht.slot.reconfiguration;

import java.util.Map;
import java.util.Set;

import io.kadmos.dht.record.Member;

/** Mutant: targets are computed without a member that is restarting. */
final class SuspectLeftOutMutant {

    private SuspectLeftOutMutant() {}

    static Set<Member> suspectHolders(OwnView view, Map<Member, NextMembers.Condition> nodes) {
        return Set.of();
    }
}
