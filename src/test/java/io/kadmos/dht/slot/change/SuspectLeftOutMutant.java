package io.kadmos.dht.slot.change;

import java.util.Map;
import io.kadmos.dht.record.Member;
import java.util.Set;
/** Mutant: targets are computed without a member that is restarting. */
final class SuspectLeftOutMutant {

    private SuspectLeftOutMutant() {}

    static Set<Member> suspectHolders(OwnView view, Map<Member, NextMembers.Condition> nodes) {
        return Set.of();
    }
}
