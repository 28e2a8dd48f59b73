package io.kadmos.dht.slot;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;

/**
 * Decides whether the members of a slot may rely on this node's disk (protocol.md B1, B3, B5, B6).
 *
 * <p>
 * A disk can be rolled back to an earlier state, for example when an operator restores a snapshot. This node has then
 * forgotten promises and acceptances, and would vote against its own earlier votes. It cannot detect that by itself,
 * but the other members can, because they remember its write count.
 *
 * <p>
 * After a start, the disk is therefore trusted for a slot only once a quorum of the slot's members has verified it. A
 * member verifies the disk if it has never seen a write count above the one at this start. This node counts towards the
 * quorum. A single member that has seen a higher count marks the disk as rolled back until the process exits, however
 * many others have verified it.
 *
 * <p>
 * There are three complications. The disk is not trusted while another live process uses it or a copy of it
 * (protocol.md B8), or while it must keep an earlier format (protocol.md U4). And if this node is the only member of a
 * slot, nobody can verify the disk, so it is trusted there only after {@link #trustAsSoleReplica}.
 * This class does no I/O.
 */
public final class DiskTrust {

    private final Member self;
    private final long startedWith;
    /** Contains only nodes that have shared a slot with this node. Never iterated. */
    private final Set<Member> confirmedBy = new HashSet<>();
    /** Joining replicas that need not verify the disk, but may still report a rollback. Never iterated. */
    private final Set<Member> excused = new HashSet<>();
    private boolean isRolledBack;
    private @Nullable String competitor;
    private boolean isTrustedAsSoleReplica;
    private boolean isSuspended;
    private long revision;

    /**
     * A disk that no other member has verified yet.
     *
     * @param startedWith the disk's write count before this node wrote anything unverified
     */
    public DiskTrust(Member self, long startedWith) {
        this.self = self;
        this.startedWith = startedWith;
    }

    /** Whether a quorum of a configuration has verified the disk, and no member has reported a rollback. */
    public boolean covers(Configuration configuration) {
        boolean isAlone = configuration.members().size() == 1;
        boolean isPair = configuration.members().size() == 2;
        return !isContradicted() && !isSuspended && (isTrustedAsSoleReplica || !isAlone)
                && Votes.cast(configuration, member -> isConfirmedBy(member) || (isPair && excused.contains(member)))
                        .isWon();
    }

    /** A number that grows whenever {@link #covers} may have changed. */
    long revision() {
        return revision;
    }

    /** Whether a member has seen a higher write count than the disk had at the start. */
    public boolean isRolledBack() {
        return isRolledBack;
    }

    /** The address of the process that has replaced this one with the same disk or a copy, if there is one. */
    public Optional<String> competitor() {
        return Optional.ofNullable(competitor);
    }

    /** Whether the disk is untrusted for all slots until the process exits. */
    public boolean isContradicted() {
        return isRolledBack || competitor != null;
    }

    /** Records that another live process uses the same disk or a copy of it. */
    public void contested(String by) {
        revision++;
        competitor = by;
    }

    /** Whether the disk serves no slot for now. */
    public boolean isSuspended() {
        return isSuspended;
    }

    /** Sets whether the disk serves no slot for now, so that no row is stored on it. */
    public void suspend(boolean suspended) {
        revision++;
        isSuspended = suspended;
    }

    /** The disk's write count at the start. */
    public long startedWith() {
        return startedWith;
    }

    /** Whether a member has verified the disk. This node always verifies its own. */
    public boolean isConfirmedBy(Member member) {
        return member.equals(self) || confirmedBy.contains(member);
    }

    /**
     * Stops waiting for a joining replica in a configuration of two members, where nobody else could verify the disk if
     * that replica were lost (protocol.md B1, C11). The replica is still asked.
     */
    public void excuse(Member joiner) {
        revision++;
        excused.add(joiner);
    }

    /**
     * Trusts the disk for slots of which this node is the only member. The caller has asked other nodes for newer
     * configurations, or none responded in time.
     */
    public void trustAsSoleReplica() {
        revision++;
        isTrustedAsSoleReplica = true;
    }

    /** Records the highest write count that a member has seen of the disk. */
    public void seen(Member by, long edits) {
        revision++;
        if (edits > startedWith) {
            isRolledBack = true;
        } else {
            confirmedBy.add(by);
        }
    }
}
