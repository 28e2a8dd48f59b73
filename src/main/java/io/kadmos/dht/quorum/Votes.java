package io.kadmos.dht.quorum;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;

/**
 * Counts the votes of a set of members against a required number (protocol.md C1). Each member has one vote, and only
 * its first response counts. When an even number of members decides on a reconfiguration, the tie-breaker has two votes
 * (protocol.md C11). A node that is not a member, or that has a different disk, has no vote (protocol.md C2). Performs
 * no I/O.
 */
public final class Votes {

    /** Maximum number of members, one bit each. More than two consecutive configurations have together. */
    private static final int MAX_MEMBERS = Long.SIZE - 1;

    private final List<Member> members;
    private final int needed;
    /** The bit of the member whose vote counts twice; zero if there is none. */
    private final long doubleVoter;
    /** One bit for each member, in the order of the members. A bit is never in both sets. */
    private long granted;
    private long denied;

    private Votes(List<Member> members, int needed, long doubleVoter) {
        if (members.size() > MAX_MEMBERS) {
            throw new IllegalArgumentException(members.size() + " members");
        }
        this.members = members;
        this.needed = needed;
        this.doubleVoter = doubleVoter;
    }

    /** The outcome of the votes so far. */
    public enum Outcome {
        /** The outcome depends on the members that have not voted yet. */
        PENDING,
        /** Enough members have granted their vote; further votes change nothing. */
        WON,
        /** So many members have denied that the needed number cannot be reached. */
        LOST
    }

    /** Starts a count that requires a quorum of the configuration. */
    public static Votes of(Configuration configuration) {
        return new Votes(configuration.members(), configuration.quorum(), 0);
    }

    /**
     * Starts a count for a reconfiguration, which requires a majority of the current members, or half of them including
     * the tie-breaker (protocol.md C11).
     */
    public static Votes deciding(ConfigurationTransition present) {
        List<Member> members = present.current().members();
        boolean isEven = members.size() % 2 == 0;
        return new Votes(members, present.current().quorum(), isEven ? 1L << members.indexOf(present.tieBreaker()) : 0);
    }

    /** Starts a count that requires {@code needed} of these members. */
    public static Votes of(List<Member> members, int needed) {
        return new Votes(List.copyOf(members), needed, 0);
    }

    /**
     * The complete votes of a configuration: each member for which the predicate holds has granted, each other one has
     * denied.
     */
    public static Votes cast(Configuration configuration, Predicate<Member> grants) {
        Votes votes = of(configuration);
        votes.granted = (1L << votes.members.size()) - 1;
        votes.narrow(grants);
        return votes;
    }

    /**
     * Derives the votes under a stricter condition: a granted vote becomes a denial if the member does not satisfy the
     * predicate.
     */
    public Votes narrowed(Predicate<Member> grants) {
        Votes votes = new Votes(members, needed, doubleVoter);
        votes.granted = granted;
        votes.denied = denied;
        votes.narrow(grants);
        return votes;
    }

    private void narrow(Predicate<Member> grants) {
        for (int i = 0; i < members.size(); i++) {
            long bit = 1L << i;
            if ((granted & bit) != 0 && !grants.test(members.get(i))) {
                granted &= ~bit;
                denied |= bit;
            }
        }
    }

    /** Records that a member grants its vote. Returns whether the vote counts. */
    public boolean grant(Member member) {
        long vote = vote(member);
        granted |= vote;
        return vote != 0;
    }

    /** Records that a member denies or can no longer vote. Returns whether the vote counts. */
    public boolean deny(Member member) {
        long vote = vote(member);
        denied |= vote;
        return vote != 0;
    }

    /** The outcome of the votes so far. */
    public Outcome outcome() {
        if (granted() + secondVotes(granted) >= needed) {
            return Outcome.WON;
        }
        long possible = (1L << members.size()) - 1 & ~denied;
        return Long.bitCount(possible) + secondVotes(possible) >= needed ? Outcome.PENDING : Outcome.LOST;
    }

    /** How many second votes these members have. */
    private int secondVotes(long voters) {
        return Long.bitCount(voters & doubleVoter);
    }

    /** Whether as many members as needed have granted. */
    public boolean isWon() {
        return outcome() == Outcome.WON;
    }

    /** Whether fewer members can still grant than are needed. */
    public boolean isLost() {
        return outcome() == Outcome.LOST;
    }

    /** Whether every member has granted. */
    public boolean isUnanimous() {
        return granted() == members.size();
    }

    /** How many members have granted. */
    public int granted() {
        return Long.bitCount(granted);
    }

    /** How many members have granted or may still do so. */
    public int possible() {
        return members.size() - Long.bitCount(denied);
    }

    /** How many members have not voted. */
    public int open() {
        return possible() - granted();
    }

    /** Whether this member has granted. */
    public boolean hasGranted(Member member) {
        return (granted & bit(member)) != 0;
    }

    /** The members that have granted, in the order of the members. */
    public Set<Member> granting() {
        Set<Member> granting = new LinkedHashSet<>();
        for (int i = 0; i < members.size(); i++) {
            if ((granted & 1L << i) != 0) {
                granting.add(members.get(i));
            }
        }
        return granting;
    }

    /** The bit of a member that has not voted yet; zero for any other member. */
    private long vote(Member member) {
        return bit(member) & ~(granted | denied);
    }

    private long bit(Member member) {
        int index = members.indexOf(member);
        return index < 0 ? 0 : 1L << index;
    }
}
