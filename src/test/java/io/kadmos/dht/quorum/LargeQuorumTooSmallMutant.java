package io.kadmos.dht.quorum;

import java.util.List;

import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;

/** Mutant: with more than three members, a vote succeeds with one member less than a quorum. */
final class LargeQuorumTooSmallMutant {

    private LargeQuorumTooSmallMutant() {}

    static Votes of(Configuration configuration) {
        boolean isLarge = configuration.members().size() > 3;
        return Votes.of(configuration.members(), configuration.quorum() - (isLarge ? 1 : 0));
    }

    static Votes of(List<Member> members, int needed) {
        return Votes.of(members, needed);
    }
}
