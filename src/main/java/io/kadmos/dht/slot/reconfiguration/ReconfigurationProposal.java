package io.kadmos.dht.slot.reconfiguration;

import static io.kadmos.dht.runtime.Invariants.check;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotTransition;

/**
 * The proposer of the single-decree Paxos (Lamport, 1998) on one slot's next members, at one ballot (protocol.md C4).
 * If a member of the promising quorum has already accepted a decree, the proposal adopts the one with the highest
 * ballot. Otherwise it proposes the desired members, but only if all members that are to stay have promised too,
 * because an epoch must not start with a dead member (protocol.md C9). With an even number of members, one half can be
 * enough (protocol.md C11). Responses after the end are ignored. This class does no I/O.
 */
final class ReconfigurationProposal {

    private final SlotEpoch where;
    private final ConfigurationTransition present;
    private final List<Member> wanted;
    private final Set<Member> staying;
    /** The votes of the current phase. */
    private Votes votes;
    private @Nullable Decree greatest;
    private State state = State.PREPARING;

    /** The phase of a proposal. */
    enum State {
        /** It collects promises. */
        PREPARING,
        /** It has its promises, and collects acceptances of {@link #value}. */
        ACCEPTING,
        /** A quorum has accepted. */
        DECIDED,
        /** Too many members rejected the proposal or did not respond. */
        FAILED
    }

    ReconfigurationProposal(SlotEpoch where, ConfigurationTransition present, List<Member> wanted,
            Set<Member> staying) {
        this.where = where;
        this.present = present;
        this.wanted = wanted;
        this.staying = staying;
        this.votes = noVotes(present);
    }

    private static Votes noVotes(ConfigurationTransition present) {
        return Votes.deciding(present);
    }

    SlotEpoch where() {
        return where;
    }

    State state() {
        return state;
    }

    /** The proposed members: those that may already have been chosen, or else the desired ones. */
    List<Member> value() {
        return greatest == null ? wanted : greatest.members();
    }

    /** The decided transition. The state must be {@link State#DECIDED}. */
    SlotTransition decision() {
        check(state == State.DECIDED, "a transition is announced only after a quorum has accepted it (C4)");
        return new SlotTransition(where.slot(),
                new ConfigurationTransition(present.current(), new Configuration(present.epoch() + 1, value())));
    }

    /** Handles a member's verdict in the first phase. */
    void onPrepareResponse(Member member, ReconfigurationVerdict verdict) {
        if (state != State.PREPARING) {
            return;
        }
        if (verdict instanceof ReconfigurationVerdict.Granted(var _, var before)) {
            if (!votes.grant(member)) {
                return;
            }
            if (before != null && (greatest == null || greatest.ballot().isBelow(before.ballot()))) {
                greatest = before;
            }
            if (votes.isWon() && (greatest != null || staying.stream().allMatch(votes::hasGranted))) {
                assert isDecidingSet() : "any two sets of promises and acceptances share a member (C11)";
                state = State.ACCEPTING;
                votes = noVotes(present);
            }
        } else {
            failed(member);
        }
    }

    /** Handles a member's verdict in the second phase. */
    void onAcceptResponse(Member member, ReconfigurationVerdict verdict) {
        if (state != State.ACCEPTING) {
            return;
        }
        if (verdict instanceof ReconfigurationVerdict.Granted) {
            votes.grant(member);
            if (votes.isWon()) {
                assert isDecidingSet() : "any two sets of promises and acceptances share a member (C11)";
                state = State.DECIDED;
            }
        } else {
            failed(member);
        }
    }

    /** Whether the granted votes are those of a majority, or of the half with the tie-breaker. */
    private boolean isDecidingSet() {
        int surplus = 2 * votes.granting().size() - present.current().members().size();
        return surplus > 0 || (surplus == 0 && votes.hasGranted(present.tieBreaker()));
    }

    private void failed(Member member) {
        if (!votes.deny(member)) {
            return;
        }
        boolean isMissed = state == State.PREPARING && greatest == null && staying.contains(member);
        if (isMissed || votes.isLost()) {
            state = State.FAILED;
        }
    }
}
