package io.kadmos.dht.record;

import java.util.List;
import java.util.Objects;

/**
 * A proposal for the members of a slot's next epoch. The current members decide on it with single-decree Paxos
 * (protocol.md C4). The ballot's epoch field is 0 for an ordinary reconfiguration and 1 for a recovery, so a recovery
 * preempts every reconfiguration (protocol.md V2). An operator starts a recovery when the members can no longer reach a
 * decision.
 */
public record Decree(Ballot ballot, List<Member> members) {

    private static final int ORDINARY = 0;
    private static final int RECOVERY = 1;

    /** Copies the members and checks their number. */
    public Decree {
        Objects.requireNonNull(ballot);
        members = List.copyOf(members);
        if (members.isEmpty() || members.size() > Configuration.MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    "member count must be 1.." + Configuration.MAX_MEMBERS + ": " + members.size());
        }
    }

    /** Creates a ballot for an ordinary reconfiguration of any slot. */
    public static Ballot ballot(long hlc, long proposer) {
        return new Ballot(ORDINARY, hlc, proposer);
    }

    /** Creates a ballot for a recovery. */
    public static Ballot recoveryBallot(long hlc, long proposer) {
        return new Ballot(RECOVERY, hlc, proposer);
    }

    /** Whether a ballot belongs to a recovery. */
    public static boolean isOfRecovery(Ballot ballot) {
        return ballot.epoch() == RECOVERY;
    }
}
