package io.kadmos.dht.register.coordinator.write;

import java.util.Map;
import java.util.WeakHashMap;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.write.Proposal.Step;

/** Mutant: a member's response to ACCEPT is processed twice and counts as two votes. */
public final class MemberCountedTwiceMutant {

    private static final Map<Votes, Integer> GRANTED = new WeakHashMap<>();

    private MemberCountedTwiceMutant() {}

    static Step onAcceptResponse(Proposal proposal, Member member, Response response) {
        Step first = proposal.onAcceptResponse(member, response);
        return first instanceof Step.Wait ? proposal.onAcceptResponse(member, response) : first;
    }

    /** Counts every grant, even a repeated one from the same member. */
    public static boolean grant(Votes votes, Member member) {
        boolean counts = votes.hasGranted(member) || votes.grant(member);
        if (counts) {
            GRANTED.merge(votes, 1, Integer::sum);
        }
        return counts;
    }

    /** The number of grants that this mutant counted, or the real count if it counted none. */
    public static int granted(Votes votes) {
        return GRANTED.getOrDefault(votes, votes.granted());
    }
}
